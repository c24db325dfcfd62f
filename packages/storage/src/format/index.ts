export { type MetaProperties, readMetaProperties } from '../files/identity-files.ts'
export { newUuid } from '../files/new-uuid.ts'
export type { FormatDirectoriesOptions, FormattedFile } from './format-directories.ts'
export { FormatError, formatDirectories, isAnyFormatted } from './format-directories.ts'
