# Prometheus watches the quick start of tools/quickstart (node ports from 6001, metrics from 6101):
#   prometheus --config.file tools/monitoring/prometheus.yml
# For another cluster: the metrics addresses of its meta nodes. Each of them lists all nodes.
global:
  scrape_interval: 5s
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: kunlog
    http_sd_configs:
      - {url: "http://127.0.0.1:6101/targets", refresh_interval: 15s}
      - {url: "http://127.0.0.1:6102/targets", refresh_interval: 15s}
      - {url: "http://127.0.0.1:6103/targets", refresh_interval: 15s}
