import { createRegistry, type DescFile, type DescMessage, type Registry } from '@bufbuild/protobuf'
import { googleProtobuf } from '../protobuf/well-known.ts'
import { cached } from './field.ts'

/** The key under which JSON holds the content of an `Any` whose type is unknown, in base64. */
export const ANY_BYTES = '@bytes'

/** The types that an `Any` or an extension may have: those of the file, of all its transitive imports, and Google's. */
export const knownTypes = cached((root: DescFile): Registry => {
  const files = new Set([root])
  for (const file of files) for (const dependency of file.dependencies) files.add(dependency)
  return createRegistry(...googleProtobuf, ...[...files].reverse())
})

export function typeOfUrl(url: string, types: Registry): DescMessage | undefined {
  return types.getMessage(url.slice(url.lastIndexOf('/') + 1))
}
