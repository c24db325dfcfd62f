-- case: TRY_CAST(v AS INT)
SELECT id, TRY_CAST(v AS INT) FROM texts;

-- case: TRY_CAST(v AS BIGINT)
SELECT id, TRY_CAST(v AS BIGINT) FROM texts;

-- case: TRY_CAST(v AS DOUBLE)
SELECT id, TRY_CAST(v AS DOUBLE) FROM texts;

-- case: TRY_CAST(v AS DECIMAL(8, 2))
-- Flink ignores a wrong last character, and lets rounding exceed the precision.
SELECT id, TRY_CAST(v AS DECIMAL(8, 2)) FROM texts WHERE REGEXP(v, '[0-9][.]? *$') AND v NOT LIKE '%999999.99%';

-- case: TRY_CAST(v AS BOOLEAN)
SELECT id, TRY_CAST(v AS BOOLEAN) FROM texts;

-- case: TRY_CAST(v AS DATE)
SELECT id, TRY_CAST(v AS DATE) FROM texts;

-- case: TRY_CAST(v AS TIME)
SELECT id, TRY_CAST(v AS TIME) FROM texts;

-- case: TRY_CAST(v AS TIMESTAMP(3))
SELECT id, TRY_CAST(v AS TIMESTAMP(3)) FROM texts;

-- case: TRY_CAST(v AS TIMESTAMP_LTZ(3))
SELECT id, TRY_CAST(v AS TIMESTAMP_LTZ(3)) FROM texts;

-- case: failures of TO_TIMESTAMP(v)
SELECT id, TO_TIMESTAMP(v) FROM texts;

-- case: failures of TO_TIMESTAMP(v, 'yyyy-MM-dd HH:mm:ss')
SELECT id, TO_TIMESTAMP(v, 'yyyy-MM-dd HH:mm:ss') FROM texts;

-- case: failures of TO_TIMESTAMP(v, 'yyyyMMdd')
SELECT id, TO_TIMESTAMP(v, 'yyyyMMdd') FROM texts;

-- case: failures of TO_DATE(v, 'yyyy-MM-dd')
-- Flink returns a date after the year 1,000,000 instead of null.
SELECT * FROM (SELECT id, TO_DATE(v, 'yyyy-MM-dd') AS d FROM texts) WHERE d < DATE '9999-01-01';

-- case: failures of UNIX_TIMESTAMP(v)
SELECT id, UNIX_TIMESTAMP(v) FROM texts;

-- case: failures of DATE_FORMAT(v, 'yyyy/MM/dd HH:mm')
SELECT id, DATE_FORMAT(v, 'yyyy/MM/dd HH:mm') FROM texts;

-- case: failures of CONVERT_TZ(v, 'UTC', 'Asia/Tokyo')
SELECT id, CONVERT_TZ(v, 'UTC', 'Asia/Tokyo') FROM texts;

-- case: failures of JSON_VALUE(v, '$')
SELECT id, JSON_VALUE(v, '$') FROM texts;

-- case: failures of TO_DATE(v)
SELECT id, TO_DATE(v) FROM texts WHERE NOT REGEXP(v, '[0-9]{10}');

-- case: failures of INT in JSON
CREATE TABLE a (id INT, v INT) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v INT) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of BIGINT in JSON
CREATE TABLE a (id INT, v BIGINT) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v BIGINT) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of DOUBLE in JSON
CREATE TABLE a (id INT, v DOUBLE) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v DOUBLE) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of DECIMAL(8, 2) in JSON
CREATE TABLE a (id INT, v DECIMAL(8, 2)) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v DECIMAL(8, 2)) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of BOOLEAN in JSON
CREATE TABLE a (id INT, v BOOLEAN) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v BOOLEAN) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of DATE in JSON
CREATE TABLE a (id INT, v DATE) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v DATE) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of TIME in JSON
CREATE TABLE a (id INT, v TIME) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v TIME) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of TIMESTAMP(3) in JSON
CREATE TABLE a (id INT, v TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of TIMESTAMP_LTZ(3) in JSON
CREATE TABLE a (id INT, v TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of STRING in JSON
CREATE TABLE a (id INT, v STRING) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
CREATE TABLE b (id INT, v STRING) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of TIMESTAMP(3) in JSON with ISO-8601
CREATE TABLE a (id INT, v TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601');
CREATE TABLE b (id INT, v TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of TIMESTAMP_LTZ(3) in JSON with ISO-8601
CREATE TABLE a (id INT, v TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601');
CREATE TABLE b (id INT, v TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true', 'json.timestamp-format.standard' = 'ISO-8601');
SELECT id, v FROM a UNION ALL SELECT id + 1000, v FROM b;

-- case: failures of ARRAY<INT> in JSON
CREATE TABLE b (id INT, v ARRAY<INT>) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id + 1000, v FROM b;

-- case: failures of MAP<STRING, INT> in JSON
CREATE TABLE b (id INT, v MAP<STRING, INT>) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id + 1000, v FROM b;

-- case: failures of ROW<a INT> in JSON
CREATE TABLE b (id INT, v ROW<a INT>) WITH ('connector' = 'kafka', 'topic' = 'json', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
SELECT id + 1000, v FROM b;

-- case: failures of INT in CSV
CREATE TABLE a (id INT, v INT) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of BIGINT in CSV
CREATE TABLE a (id INT, v BIGINT) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of DOUBLE in CSV
CREATE TABLE a (id INT, v DOUBLE) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of DECIMAL(8, 2) in CSV
CREATE TABLE a (id INT, v DECIMAL(8, 2)) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of BOOLEAN in CSV
CREATE TABLE a (id INT, v BOOLEAN) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of DATE in CSV
CREATE TABLE a (id INT, v DATE) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of TIME in CSV
CREATE TABLE a (id INT, v TIME) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of TIMESTAMP(3) in CSV
CREATE TABLE a (id INT, v TIMESTAMP(3)) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of TIMESTAMP_LTZ(3) in CSV
CREATE TABLE a (id INT, v TIMESTAMP_LTZ(3)) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;

-- case: failures of STRING in CSV
CREATE TABLE a (id INT, v STRING) WITH ('connector' = 'kafka', 'topic' = 'csv', 'scan.startup.mode' = 'earliest-offset', 'format' = 'csv', 'csv.ignore-parse-errors' = 'true');
SELECT id, v FROM a;
