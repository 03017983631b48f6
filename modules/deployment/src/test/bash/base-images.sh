#!/usr/bin/env bash
# base-images.sh DEBIAN: turns the root directory of a minimal Debian 13 into stand-ins for the base images, so that the
# tests need no registry. "postgres:18" is Debian's PostgreSQL 17 with a similar entry point.
set -euo pipefail
library=docker.io/library
! podman image exists $library/postgres:18 || exit 0
tar -C "$1" -c . | podman import -q -c 'ENV PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin' - $library/debian:13-slim
podman tag $library/debian:13-slim $library/eclipse-temurin:25-jdk-noble $library/node:26-slim # their stage only unpacks the release

build() { podman build --network host --isolation chroot --format docker -t "$library/$1" -f - "$(dirname "$0")"; }

build redis:8 <<CONTAINERFILE
FROM $library/debian:13-slim
RUN apt-get update && DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends redis-server postgresql-17
CONTAINERFILE
build postgres:18 <<CONTAINERFILE
FROM $library/redis:8
COPY docker-entrypoint.sh /usr/local/bin/
ENV PATH=/usr/lib/postgresql/17/bin:/usr/local/bin:/usr/bin PGDATA=/var/lib/postgresql/18/docker LANG=C.UTF-8
USER postgres
STOPSIGNAL SIGINT
ENTRYPOINT ["bash", "/usr/local/bin/docker-entrypoint.sh"]
CMD ["postgres"]
CONTAINERFILE
