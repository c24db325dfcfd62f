export { newUuid } from '@ottla/protocol'
export { readTextFile, replaceFile } from '../files/atomic-file.ts'
export {
  classifyFolder,
  joinPath,
  LEADER_EPOCH_CHECKPOINT,
  META_PROPERTIES,
  MIGRATION_JOURNAL,
  PARTITION_METADATA,
} from '../files/disk-layout.ts'
export {
  type MetaProperties,
  readMetaProperties,
  writeMetaProperties,
  writePartitionMetadata,
} from '../files/identity-files.ts'
export { makeDurableDirectory } from '../manager/log-directory.ts'
export type { FormatDirectoriesOptions, FormattedFile } from './format-directories.ts'
export { FormatError, formatDirectories, isAnyFormatted } from './format-directories.ts'
