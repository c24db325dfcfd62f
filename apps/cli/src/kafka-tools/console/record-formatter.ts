import type { ConsumedRecord } from '@ottla/client'
import { formatDouble, formatFloat } from '@ottla/java-compat/numbers'
import { InputError, UsageError } from '../../errors/report.ts'
import { isTrue } from '../runner/tool-settings.ts'

/** Appends the formatted record to `output`. */
export type RecordFormatter = (record: ConsumedRecord, output: Uint8Array[]) => void
type Properties = ReadonlyMap<string, string>
type Deserializer = (bytes: Uint8Array) => Uint8Array

const FORMATTERS = 'org.apache.kafka.tools.consumer.'
/** Matches the package in the former names of three formatters, which Kafka 3.9 still accepts. */
const FORMER_PACKAGE = /^kafka\.tools\.(?=(Default|Logging|NoOp)MessageFormatter$)/
const SERIALIZATION = 'org.apache.kafka.common.serialization.'

export async function formatterOf(className: string | undefined, properties: Properties): Promise<RecordFormatter> {
  const current = className?.replace(FORMER_PACKAGE, FORMATTERS)
  const name = current?.startsWith(FORMATTERS) ? current.slice(FORMATTERS.length) : current && ''
  if (name === undefined || name === 'DefaultMessageFormatter' || name === 'LoggingMessageFormatter') {
    return defaultFormatter(properties)
  }
  if (name === 'NoOpMessageFormatter') return () => {}
  const { internalFormatters } = await import('./internal-formatters.ts')
  const formatter = internalFormatters.get(name)
  if (formatter !== undefined) return formatter
  const known = ['DefaultMessageFormatter', 'NoOpMessageFormatter', ...internalFormatters.keys()]
  throw new UsageError(`--formatter: ${className} is not built in; these of ${FORMATTERS}* are: ${known.join(', ')}`)
}

function defaultFormatter(properties: Properties): RecordFormatter {
  const bytesOf = (name: string, byDefault: string) => Buffer.from(properties.get(name) ?? byDefault)
  const [separator, lineEnd] = [bytesOf('key.separator', '\t'), bytesOf('line.separator', '\n')]
  const [betweenHeaders, nullLiteral] = [bytesOf('headers.separator', ','), bytesOf('null.literal', 'null')]
  const partOf = (part: string) => {
    const deserialize = deserializerOf(properties.get(`${part}.deserializer`))
    return (bytes: Uint8Array | null) => (bytes === null ? nullLiteral : deserialize(bytes))
  }
  const [key, value, header] = [partOf('key'), partOf('value'), partOf('headers')]
  const headers = (record: ConsumedRecord) =>
    record.headers.length === 0
      ? Buffer.from('NO_HEADERS')
      : Buffer.concat(
          record.headers.flatMap((one) => [betweenHeaders, Buffer.from(`${one.key}:`), header(one.value)]).slice(1),
        )
  const all: Record<string, (record: ConsumedRecord) => Uint8Array> = {
    timestamp: (record) => Buffer.from(timestampText(record)),
    partition: ({ partition }) => Buffer.from(`Partition:${partition}`),
    offset: ({ offset }) => Buffer.from(`Offset:${offset}`),
    delivery: (record) => Buffer.from(`Delivery:${'deliveryCount' in record ? record.deliveryCount : 'NOT_PRESENT'}`),
    epoch: () => Buffer.from('Epoch:NOT_PRESENT'),
    headers,
    key: (record) => key(record.key),
    value: (record) => value(record.value),
  }
  const isPrinted = (name: string) =>
    properties.has(`print.${name}`) ? isTrue(properties, `print.${name}`) : name === 'value'
  const fields = Object.entries(all).flatMap(([name, field]) => (isPrinted(name) ? [field] : []))
  return (record, output) => {
    // Formats all fields before appending any, so that a record that fails to deserialize prints nothing.
    const parts = fields.map((field) => field(record))
    for (const [index, part] of parts.entries()) output.push(part, index === parts.length - 1 ? lineEnd : separator)
  }
}

function timestampText({ timestampMs, timestampType }: ConsumedRecord): string {
  return `${timestampType === 'append' ? 'LogAppendTime' : 'CreateTime'}:${timestampMs}`
}

const sized = (name: string, size: number, read: (bytes: Buffer) => unknown): [string, Deserializer] => [
  name,
  (bytes) => {
    if (bytes.length !== size) throw new InputError(`${name}Deserializer needs ${size} bytes and got ${bytes.length}`)
    return Buffer.from(String(read(Buffer.from(bytes))))
  },
]

const deserializers: ReadonlyMap<string, Deserializer> = new Map<string, Deserializer>([
  ['String', (bytes) => Buffer.from(Buffer.from(bytes).toString())],
  ['UUID', (bytes) => bytes],
  ['ByteArray', (bytes) => bytes],
  sized('Boolean', 1, (bytes) => bytes[0] !== 0),
  sized('Short', 2, (bytes) => bytes.readInt16BE()),
  sized('Integer', 4, (bytes) => bytes.readInt32BE()),
  sized('Long', 8, (bytes) => bytes.readBigInt64BE()),
  sized('Float', 4, (bytes) => formatFloat(bytes.readFloatBE())),
  sized('Double', 8, (bytes) => formatDouble(bytes.readDoubleBE())),
])

function deserializerOf(className: string | undefined): Deserializer {
  if (className === undefined) return (bytes) => bytes
  for (const [name, deserialize] of deserializers)
    if (className === `${SERIALIZATION}${name}Deserializer`) return deserialize
  const known = [...deserializers.keys()].join(', ')
  throw new UsageError(`${className} is not built in; the deserializers of ${SERIALIZATION}* are: ${known}`)
}
