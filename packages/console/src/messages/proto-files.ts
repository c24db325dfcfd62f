/**
 * Reads the .proto files that a page sends in its URL, so that a read-only console stores nothing and a link keeps
 * working. Each file is `name:content`, with the content deflated and in base64url, and commas separate the files.
 */
import { inflateRawSync } from 'node:zlib'
import { InvalidSchemaError, outsideNames, ProtobufSchema, type ReferencedSchema } from '@ottla/serdes/schemas'

/** The size limit of all files together, after inflating. */
const TEXT_BYTES_MAX = 128 * 1024

interface ProtoFile {
  readonly name: string
  readonly text: string
  readonly imports: readonly string[]
}

/** Compiles the last file that no other one imports. Throws an `InvalidSchemaError`. */
export function compileProtoFiles(packed: string): ReturnType<ProtobufSchema['descriptor']> {
  const files = unpack(packed)
  // A browser does not say in which directory a file is.
  const fileOf = (path: string) => files.find(({ name }) => `/${path}`.endsWith(`/${name}`))
  const imported = new Set(files.flatMap(({ imports }) => imports.map(fileOf)))
  const root = files.findLast((file) => !imported.has(file)) ?? files[0]!
  const references: ReferencedSchema[] = []
  const paths = new Map([[root, root.name]])
  const addImports = (parent: ProtoFile) => {
    for (const name of parent.imports) {
      const file = fileOf(name)
      if (file === undefined) throw new InvalidSchemaError(`${parent.name} imports ${name}; choose that file too`)
      if (paths.get(file) === name) continue
      if (paths.has(file))
        throw new InvalidSchemaError(`${name} and ${paths.get(file)} have one file name; register the files instead`)
      paths.set(file, name)
      addImports(file)
      references.push({ name, subject: name, version: 1, text: file.text })
    }
  }
  addImports(root)
  return ProtobufSchema.parse(root.text, references).descriptor()
}

function unpack(packed: string): ProtoFile[] {
  let bytesLeft = TEXT_BYTES_MAX
  return packed.split(',').map((entry) => {
    const [name = '', content = ''] = entry.split(':')
    try {
      const bytes = inflateRawSync(Buffer.from(content, 'base64url'), { maxOutputLength: bytesLeft })
      bytesLeft -= bytes.length
      return { name, text: bytes.toString(), imports: outsideNames('PROTOBUF', bytes.toString()) }
    } catch (cause) {
      const problem =
        cause instanceof RangeError ? `the files exceed ${TEXT_BYTES_MAX} bytes` : (cause as Error).message
      throw new InvalidSchemaError(`${name}: ${problem}`)
    }
  })
}
