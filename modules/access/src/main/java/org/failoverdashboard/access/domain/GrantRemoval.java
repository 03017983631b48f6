package org.failoverdashboard.access.domain;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.failoverdashboard.access.api.RoleGrant;

/** What the deletion of clusters does to the grants of one user or API key. */
public record GrantRemoval(String holder, List<RoleGrant> kept, List<RoleGrant> removed) {

  public static GrantRemoval of(
      String holder, List<RoleGrant> grants, Collection<String> deletedClusters) {
    Map<Boolean, List<RoleGrant>> byRemoval =
        grants.stream()
            .collect(
                Collectors.partitioningBy(
                    grant -> grant.cluster() != null && deletedClusters.contains(grant.cluster())));
    return new GrantRemoval(
        holder, byRemoval.getOrDefault(false, List.of()), byRemoval.getOrDefault(true, List.of()));
  }
}
