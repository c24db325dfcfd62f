export { postgresCdc } from './cdc/postgres/postgres-cdc.ts'
export { extractNewRecordState } from './cdc/transforms/extract-new-record-state.ts'
export { jdbcSink } from './jdbc/sink/jdbc-sink.ts'
export { jdbcSource } from './jdbc/source/jdbc-source.ts'
