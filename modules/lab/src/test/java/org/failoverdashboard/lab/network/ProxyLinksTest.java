package org.failoverdashboard.lab.network;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.failoverdashboard.lab.network.LinkFault.Direction;
import org.junit.jupiter.api.Test;

class ProxyLinksTest {
  private final ProxyLinks links = new ProxyLinks();

  @Test
  void addedFaultsCombineAndAreRemovedIndividually() {
    links.fault("n2", LinkFault.delayed(Duration.ofMillis(10)));
    links.add("a", "n2", LinkFault.lagging(Duration.ofMillis(5)));
    links.add("b", null, LinkFault.SILENT);

    assertThat(links.effectiveFault("n2").delay(Direction.FROM_SERVER))
        .isEqualTo(Duration.ofMillis(15));
    assertThat(links.effectiveFault("n2").silentToServer()).isTrue();
    assertThat(links.effectiveFault("n3").silentToServer()).isTrue();

    links.remove("b");
    links.remove("a");

    assertThat(links.effectiveFault("n2")).isEqualTo(LinkFault.delayed(Duration.ofMillis(10)));
    assertThat(links.effectiveFault("n3")).isEqualTo(LinkFault.NONE);
  }

  @Test
  void healingLinkAlsoRemovesAddedFaults() {
    links.add("a", null, LinkFault.CUT);

    links.heal();

    assertThat(links.effectiveFault("n2")).isEqualTo(LinkFault.NONE);
  }
}
