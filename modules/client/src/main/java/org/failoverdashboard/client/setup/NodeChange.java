package org.failoverdashboard.client.setup;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.failoverdashboard.client.setup.ClusterLayout.Member;

/**
 * What {@code failover config} changes on one node.
 *
 * @param settings only those that differ there
 */
record NodeChange(Member member, List<SettingChange> settings, HbaEdit.Result hba) {

  static NodeChange of(Member member, List<SettingChange> settings, HbaEdit hba) {
    return new NodeChange(
        member,
        settings.stream()
            .filter(it ->
                !it.isStored(SettingRules.setting(member, it.name()).path("auto").textValue()))
            .toList(),
        hba.applyTo(member.report().value("hba")));
  }

  static ShellScript script(List<SettingChange> settings) {
    return new ShellScript()
        .set("NAMES", settings.stream().map(SettingChange::name).collect(Collectors.joining(" ")))
        .set(
            "SETTINGS",
            settings.stream().flatMap(SettingChange::line).collect(Collectors.joining("\n")));
  }

  /** An interrupted run may have written a file without the reload. */
  boolean isNeeded() {
    return !diff().isEmpty() || !member.report().values("reload_pending").isEmpty();
  }

  List<String> diff() {
    return Stream.concat(settings.stream().flatMap(this::diff), hba.diff().stream()).toList();
  }

  private Stream<String> diff(SettingChange change) {
    JsonNode setting = SettingRules.setting(member, change.name());
    String inFile = setting.path("file").asText(setting.path("standard").asText("(default)"));
    return Stream.of(
        "- " + change.name() + " = " + setting.path("auto").asText(inFile),
        "+ " + change.name() + " = " + (change.value() == null ? inFile : change.value()));
  }

  ShellScript applyScript() {
    return script(settings, member.report().value("hba"), hba.content());
  }

  ShellScript revertScript() {
    return script(
        settings.stream()
            .map(it ->
                new SettingChange(
                    it.name(), SettingRules.setting(member, it.name()).path("auto").textValue()))
            .toList(),
        hba.content(),
        member.report().value("hba"));
  }

  private ShellScript script(List<SettingChange> changes, String formerHba, String newHba) {
    ShellScript script =
        script(changes)
            .set(
                "STATEMENTS",
                changes.stream()
                    .map(it ->
                        it.statement(SettingRules.setting(member, it.name()).hasNonNull("context")))
                    .collect(Collectors.joining("\n")));
    return formerHba.equals(newHba)
        ? script
        : script.set("FORMER_HBA", formerHba).set("HBA", newHba);
  }
}
