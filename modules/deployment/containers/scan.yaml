# A nightly workflow that scans the image and its bill of materials for vulnerabilities and misconfigurations.
# Copy it to .github/workflows.
name: Scan
on:
  schedule: [{cron: "17 3 * * *"}]
  workflow_dispatch:
permissions:
  contents: read
env:
  # Scanner image tags have been compromised before. Pin a digest here, and give this job no secrets.
  TRIVY: aquasec/trivy:0.69.3
  SEVERITY: HIGH,CRITICAL
jobs:
  scan:
    runs-on: ubuntu-24.04
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v5
        with: {persist-credentials: false}
      - name: Build the image
        run: |
          docker build -f modules/deployment/containers/Containerfile -t failover-dashboard:scan .
          mkdir scan && docker save failover-dashboard:scan -o scan/image.tar
      - name: Make its bill of materials
        run: docker run --rm -v "$PWD/scan:/scan" "$TRIVY" image --input /scan/image.tar --format cyclonedx --output /scan/sbom.json
      - uses: actions/upload-artifact@v4
        with: {name: sbom, path: scan/sbom.json}
      - name: Known weaknesses
        run: docker run --rm -v "$PWD/scan:/scan" "$TRIVY" sbom --severity "$SEVERITY" --ignore-unfixed --exit-code 1 /scan/sbom.json
      - name: Misconfigurations
        if: always()
        run: |
          docker run --rm -v "$PWD/modules/deployment:/deployment:ro" "$TRIVY" config --severity "$SEVERITY" --exit-code 1 \
            --skip-files '**/*.dockerignore' --helm-kube-version 1.30.0 --helm-set settings.FAILOVER_DB_HOST=control /deployment
