# Scrapes every process of docker-compose.yml.
global:
  scrape_interval: 10s
scrape_configs:
  - job_name: tristate
    static_configs:
      - targets:
          - account-1:8080
          - account-2:8080
          - coordinator-1:8080
          - coordinator-2:8080
          - inventory-1:8080
          - inventory-2:8080
          - order-1:8080
          - order-2:8080
          - control-plane:8080
          - search:8080
          - database-failover-1:8080
          - database-failover-2:8080
