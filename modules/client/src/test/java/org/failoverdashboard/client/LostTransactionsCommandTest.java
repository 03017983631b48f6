package org.failoverdashboard.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LostTransactionsCommandTest extends ClientFixture {
  private static final String ID = "00000000-0000-7000-8000-000000000001";
  private static final String PATH = "/incidents/" + ID;

  @BeforeEach
  void stubIncidentWithLoss() {
    String incident =
        "{'id':'"
            + ID
            + "','cluster':'b','new_primary':'n','state':'RESOLVED','awaiting_protection':true,'loss_unreviewed':true}";
    respond("/clusters/b", "200 {}");
    respond(
        "/incidents",
        "200 {'items':[{'id':'later','cluster':'b','new_primary':'a'}," + incident + "]}");
    respond(PATH, "200 " + incident);
    respond(
        PATH + "/lost-transactions",
        """
        200 {'items':[{'node':'a','summary':'At least 66 lost transactions','rows_complete':false,
         'tables':[{'id':'a-1','table':'shop.public.orders'},{'id':'a-2','table':'shop.old.orders'}]}]}
        """);
  }

  @Test
  void clusterNameArgumentSelectsUnreviewedDataLoss() {
    run(0, "lost-transactions b");
    assertThat(out).contains("At least 66 lost transactions on a", "still open, review data loss");
    run(0, "history");
    assertThat(out).contains("still open, review data loss").doesNotContain("resolved");
  }

  @Test
  void reviewNeedsANoteAndConfirmation() {
    respond(PATH + "/loss-review", "204 ");
    run(2, "lost-transactions b --review -r restored");
    run(2, "lost-transactions b --review -r restored -y");
    run(2, "lost-transactions " + ID + " --review -y");
    run(0, "lost-transactions " + ID + " --review -r restored -y");
    assertThat(requests).map(Request::body).contains("{'note':'restored'}");
  }

  @Test
  void downloadKeepsControlCharactersAndNeverOverwritesFile(@TempDir Path directory) {
    Path file = directory.resolve("rows.csv");
    respond(PATH + "/lost-rows/a-1", "200 é\r\n");
    String command = "lost-transactions b --file " + file + " --download ";
    run(2, command + "orders");
    assertThat(err).contains("several tables");
    run(0, command + "public.orders");
    assertThat(requests.getLast().line()).endsWith("format=csv");
    assertThat(out).contains("incomplete");
    run(2, command + "a-2");
    assertThat(file).content().isEqualTo("é\r\n");
  }
}
