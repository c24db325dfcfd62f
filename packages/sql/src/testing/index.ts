export { MemoryCluster, type TopicRecord } from './memory-cluster.ts'
export { type NewTopicRecord, SqlTestDriver, type TestRecord, type TestRow } from './sql-test-driver.ts'
export { type RunningQuery, type SqlTestOptions, StatementRunner } from './statement-runner.ts'
export { runTestCase } from './test-case.ts'
