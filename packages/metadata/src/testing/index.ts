export { MemoryMetadataLog } from './memory-metadata-log.ts'
export { MemoryQuorum } from './memory-quorum.ts'
