export { newUuid } from '@ottla/protocol'
export { readTextFile, replaceFile } from '../files/atomic-file.ts'
export { formatOffsetCheckpoint, parseOffsetCheckpoint } from '../files/checkpoint.ts'
export { copyLogFolder } from '../files/copy-file.ts'
export {
  CLEAN_SHUTDOWN_MARK,
  classifyFolder,
  deletedFolderName,
  joinPath,
  LEADER_EPOCH_CHECKPOINT,
  LOG_START_OFFSET_CHECKPOINT,
  META_PROPERTIES,
  MIGRATION_JOURNAL,
  PARTITION_METADATA,
  RECOVERY_POINT_CHECKPOINT,
  strayFolderName,
} from '../files/disk-layout.ts'
export {
  type MetaProperties,
  readMetaProperties,
  readPartitionMetadata,
  writeMetaProperties,
  writePartitionMetadata,
} from '../files/identity-files.ts'
export { makeDurableDirectory } from '../manager/log-directory.ts'
export type { FormatDirectoriesOptions, FormattedFile } from './format-directories.ts'
export { FormatError, formatDirectories, isAnyFormatted } from './format-directories.ts'
