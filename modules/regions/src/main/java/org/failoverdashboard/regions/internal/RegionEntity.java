package org.failoverdashboard.regions.internal;

import jakarta.persistence.Column;
import jakarta.persistence.Entity;
import jakarta.persistence.Id;
import jakarta.persistence.Table;
import jakarta.persistence.Version;
import java.util.List;
import org.failoverdashboard.regions.api.inventory.Region;
import org.failoverdashboard.regions.domain.DeclaredRegion;
import org.hibernate.annotations.JdbcTypeCode;
import org.hibernate.type.SqlTypes;

/** The JPA entity for a region. */
@Entity
@Table(name = "region")
public class RegionEntity {
  @Id private String code = "";
  private String name = "";
  private double latitude;
  private double longitude;

  @Column(name = "failure_domain")
  private String failureDomain = "";

  /** Sorted. */
  @JdbcTypeCode(SqlTypes.ARRAY)
  private List<String> tags = List.of();

  @Version private long version;

  protected RegionEntity() {}

  RegionEntity(DeclaredRegion region) {
    code = region.code();
    updateFrom(region);
  }

  /** Updates all fields except the code and the version. */
  final void updateFrom(DeclaredRegion region) {
    name = region.name();
    latitude = region.latitude();
    longitude = region.longitude();
    failureDomain = region.failureDomain();
    tags = region.tags();
  }

  String code() {
    return code;
  }

  long version() {
    return version;
  }

  Region toRegion() {
    return new Region(code, name, latitude, longitude, failureDomain, tags, version);
  }
}
