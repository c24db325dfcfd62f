export { newUuid } from '@ottla/protocol'
export { type MetaProperties, readMetaProperties } from '../files/identity-files.ts'
export type { FormatDirectoriesOptions, FormattedFile } from './format-directories.ts'
export { FormatError, formatDirectories, isAnyFormatted } from './format-directories.ts'
