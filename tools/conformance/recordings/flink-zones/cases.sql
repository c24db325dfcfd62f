-- case: casts from an instant
SELECT id, CAST(ltz AS STRING), CAST(ltz AS TIMESTAMP(3)), CAST(ltz AS DATE), CAST(ltz AS TIME), CAST(ts AS STRING) FROM t;

-- case: casts to an instant
SELECT id, CAST(ts AS TIMESTAMP_LTZ(3)), CAST(s AS TIMESTAMP_LTZ(3)), CAST(CAST(ts AS DATE) AS TIMESTAMP_LTZ(3)) FROM t;

-- case: fields
SELECT id, HOUR(ltz), DAYOFMONTH(ltz), HOUR(ts), DATE_FORMAT(ltz, 'dd HH:mm'), DATE_FORMAT(ts, 'dd HH:mm'), HOUR(TO_TIMESTAMP_LTZ(ms, 3)) FROM t;

-- case: the epoch
SELECT id, EXTRACT(EPOCH FROM ltz), EXTRACT(EPOCH FROM ts) FROM t;

-- case: seconds since 1970
SELECT id, FROM_UNIXTIME(ms / 1000), FROM_UNIXTIME(ms / 1000, 'HH:mm Z'), UNIX_TIMESTAMP(s), UNIX_TIMESTAMP(s || ' +0300', 'yyyy-MM-dd HH:mm:ss Z') FROM t;

-- case: rounding
SELECT id, FLOOR(ltz TO DAY), FLOOR(ltz TO HOUR), CEIL(ltz TO DAY), FLOOR(ts TO DAY) FROM t;

-- case: intervals
SELECT id, ltz + INTERVAL '1' DAY, ltz + INTERVAL '1' MONTH, HOUR(ltz + INTERVAL '1' HOUR), TIMESTAMPDIFF(HOUR, ltz, ltz + INTERVAL '1' DAY) FROM t;

-- case: a comparison with a string
SELECT id, ltz > '2024-03-31 00:00:00' FROM t;

-- case: a comparison with a local time
SELECT id, ltz > ts, ltz > TIMESTAMP '2024-03-31 00:00:00' FROM t;

-- case: instants through functions
SELECT id, HOUR(COALESCE(ltz, ltz)), HOUR(CASE WHEN id > 1 THEN ltz END), HOUR(GREATEST(ltz, ltz)), HOUR(ARRAY[ltz][1]), HOUR(NULLIF(ltz, TO_TIMESTAMP_LTZ(0, 3))) FROM t;

-- case: instants through aggregates
SELECT HOUR(MAX(ltz)), CAST(MIN(ltz) AS STRING), HOUR(MAX(ts)) FROM t;

-- case: metadata and computed columns
CREATE TABLE m (id INT, ms BIGINT, a TIMESTAMP(3) METADATA FROM 'timestamp', b AS TO_TIMESTAMP(FROM_UNIXTIME(ms / 1000)))
  WITH ('connector' = 'kafka', 'topic' = 'times', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
SELECT id, a, b FROM m;

-- case: an insert
CREATE TABLE o (a TIMESTAMP(3), b TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'out-times', 'format' = 'json');
INSERT INTO o SELECT ltz, ts FROM t;

-- case: days
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ltz), INTERVAL '1' DAY)) GROUP BY window_start, window_end, window_time;

-- case: hours
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ltz), INTERVAL '1' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: hops
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(HOP(TABLE t, DESCRIPTOR(ltz), INTERVAL '12' HOUR, INTERVAL '24' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: cumulated days
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(CUMULATE(TABLE t, DESCRIPTOR(ltz), INTERVAL '12' HOUR, INTERVAL '24' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: sessions
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(SESSION(TABLE t, DESCRIPTOR(ltz), INTERVAL '2' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: hours at half an hour
SET 'table.local-time-zone' = 'Asia/Kolkata';
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ltz), INTERVAL '1' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: windows of local times
CREATE TABLE l (ts TIMESTAMP(3), WATERMARK FOR ts AS ts)
  WITH ('connector' = 'kafka', 'topic' = 'times', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json');
SELECT window_start, window_end, window_time, COUNT(*) FROM TABLE(TUMBLE(TABLE l, DESCRIPTOR(ts), INTERVAL '24' HOUR)) GROUP BY window_start, window_end, window_time;

-- case: windows without an aggregate
SELECT id, window_start, window_end, window_time FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ltz), INTERVAL '1' DAY));

-- case: a window in GROUP BY
SELECT TUMBLE_START(ltz, INTERVAL '1' DAY), TUMBLE_END(ltz, INTERVAL '1' DAY), COUNT(*) FROM t GROUP BY TUMBLE(ltz, INTERVAL '1' DAY);

-- case: the first row of each day
SELECT id, window_start FROM (
  SELECT *, ROW_NUMBER() OVER (PARTITION BY window_start, window_end ORDER BY id) AS n FROM TABLE(TUMBLE(TABLE t, DESCRIPTOR(ltz), INTERVAL '1' DAY))) WHERE n = 1;
