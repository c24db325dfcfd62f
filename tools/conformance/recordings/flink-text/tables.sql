CREATE TABLE texts (id INT, v STRING) WITH ('connector' = 'kafka', 'topic' = 'texts', 'scan.startup.mode' = 'earliest-offset', 'format' = 'json', 'json.ignore-parse-errors' = 'true');
