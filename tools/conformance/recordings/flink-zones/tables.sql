SET 'table.local-time-zone' = 'Europe/Berlin';
CREATE TABLE t (id INT, ms BIGINT, s STRING, ts TIMESTAMP(3), ltz TIMESTAMP_LTZ(3), WATERMARK FOR ltz AS ltz - INTERVAL '1' SECOND)
  WITH ('connector' = 'kafka', 'topic' = 'times', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
