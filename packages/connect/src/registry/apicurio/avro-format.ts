import { DataError } from '@ottla/connect-data'
import { AvroInput, avroReader, avroText, avroWriter, connectSchemaOf } from '@ottla/connect-data/avro'
import { isJsonObject, type Json, type JsonObject, parseJson, stringifyJson } from '@ottla/java-compat/json'
import { AvroOutput, AvroParser, type AvroType } from '@ottla/serdes/formats'
import type { ApicurioFormat } from './apicurio-format.ts'
import type { SchemaId } from './apicurio-registry.ts'
import type { ApicurioConfig } from './apicurio-settings.ts'

const BINARY = Buffer.from('BINARY')

/** Avro's binary encoding, with the schema's ID in a header, or before the data after a zero byte. */
export function avroFormat(config: ApicurioConfig, part: string): ApicurioFormat {
  const idKind = config['apicurio.registry.use-id'] as SchemaId['kind']
  const idLength = config['apicurio.registry.as-confluent'] ? 4 : 8
  const names = {
    globalId: `apicurio.${part}.globalId`,
    contentId: `apicurio.${part}.contentId`,
    encoding: `apicurio.${part}.encoding`,
  }
  const output = new AvroOutput()
  return {
    artifactType: 'AVRO',
    idKind,
    formatSchema(schema) {
      const text = avroText(schema.type === 'struct' ? { ...schema, optional: false } : schema, {
        hasMetadata: true,
        keepsEnums: false,
      })
      return stringifyJson(shortenType(parseJson(text), ''))
    },
    createWriter(stored, schema, id) {
      const write = avroWriter(parseTypes(stored), schema, !config['replace.null.with.default'])
      const idBytes = Buffer.alloc(8)
      idBytes.writeBigInt64BE(BigInt(id))
      const prefix = Buffer.of(0, ...idBytes.subarray(-idLength))
      return (value, headers) => {
        const bytes = output.collect((target) => write(value, target))
        if (!config['apicurio.registry.headers.enabled']) return Buffer.concat([prefix, bytes])
        headers.push({ key: names[idKind], value: idBytes }, { key: names.encoding, value: BINARY })
        return Buffer.from(bytes)
      }
    },
    createReader(stored) {
      const type = parseTypes(stored)
      const schema = connectSchemaOf(type, undefined, true)
      const read = avroReader(type, schema)
      return (payload) => ({ schema, value: read(new AvroInput(payload)) })
    },
    split(bytes, headers) {
      const encoding = headers.findLast(({ key }) => key === names.encoding)?.value
      if (encoding && !BINARY.equals(encoding)) throw new DataError(`the header ${names.encoding} has to be BINARY`)
      const header = headers.findLast(({ key }) => key === names.globalId || key === names.contentId)
      if (header?.value?.length === 8)
        return {
          kind: header.key === names.globalId ? 'globalId' : 'contentId',
          id: readId(header.value),
          payload: bytes,
        }
      if (bytes[0] !== 0 || bytes.length <= idLength)
        throw new DataError(`the record has no schema ID, either in the header ${names[idKind]} or before its ${part}`)
      return { kind: idKind, id: readId(bytes.subarray(1, 1 + idLength)), payload: bytes.subarray(1 + idLength) }
    },
  }
}

function readId(bytes: Uint8Array): number {
  return bytes.reduce((id, byte) => id * 256 + byte, 0)
}

function parseTypes(schemas: readonly string[]): AvroType {
  return new AvroParser(schemas.slice(0, -1).map((text) => ({ text }))).parse(schemas.at(-1)!)
}

/** Spells a type as Java's Avro does. The registry compares bytes, so another spelling would become a new version. */
function shortenType(type: Json, outer: string): Json {
  if (Array.isArray(type)) return type.map((branch) => shortenType(branch, outer))
  if (typeof type === 'string') {
    const short = type.slice(type.lastIndexOf('.') + 1)
    return type === `${outer}.${short}` ? short : type
  }
  if (!isJsonObject(type)) return type
  if (type.size === 1) return type.get('type')!
  const namespace = String(type.get('namespace') ?? outer)
  const result = new Map(type)
  if (namespace === outer) result.delete('namespace')
  for (const name of ['items', 'values']) if (type.has(name)) result.set(name, shortenType(type.get(name)!, namespace))
  const shortenField = (field: JsonObject) => new Map(field).set('type', shortenType(field.get('type')!, namespace))
  return type.has('fields') ? result.set('fields', (type.get('fields') as JsonObject[]).map(shortenField)) : result
}
