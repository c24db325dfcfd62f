export type { Catalog } from './catalog/catalog.ts'
export type { TableFiles } from './files/table-files.ts'
export { type Progress, readProgress } from './format/progress.ts'
export { icebergSink } from './sink/iceberg-sink.ts'
