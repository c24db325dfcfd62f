/** Finds the combinations of converters, transforms and connector that fail for every record, whatever the data. */
import type { DataNeeds, PipelineSettings, SettingWarning, StepSettings } from '../../define/connector.ts'
import { shortNames } from '../../plugin-name.ts'

/** What a key or value is known to be, and the setting that makes it so. */
interface Shape {
  readonly kind: 'string' | 'bytes' | 'number' | 'schemaless'
  readonly setting: string
  readonly cause: string
}

const KAFKA_TRANSFORM = /^org\.apache\.kafka\.connect\.transforms\.(\w+)(?:\$(Key|Value))?$/
const NEEDS_FIELDS = /^(ExtractField|InsertField|ReplaceField|MaskField|Flatten|HeaderFrom|ValueToKey)$/
const KEEPS_DATA = /^(RegexRouter|TimestampRouter|Filter|InsertHeader|DropHeaders)$/
const WITH_FIELDS = 'JsonConverter, AvroConverter, ProtobufConverter or JsonSchemaConverter'
const WITH_SCHEMA = 'Use Avro, Protobuf or JSON Schema, or JsonConverter with schemas.enable=true or schema.content'

/** Checks that a sink's value converter gives each transform, and then the sink, a value that it can take. */
export function checkSinkPipeline(
  { value, transforms }: PipelineSettings,
  needs: DataNeeds | undefined,
): SettingWarning[] {
  let shape = shapeOf(value)
  for (const { prefix, className, properties } of transforms) {
    const [, name = '', part = 'Value'] = KAFKA_TRANSFORM.exec(className) ?? []
    if (shape === undefined || KEEPS_DATA.test(name) || part === 'Key') continue
    const hasFields = shape.kind === 'schemaless'
    if (NEEDS_FIELDS.test(name) && !hasFields && !properties.predicate)
      return fail(shape, `${prefix}type needs a value with fields`, `Use ${WITH_FIELDS}, or add HoistField before it`)
    // Kafka's transforms give no schema to a value that has none. Any other transform may return anything.
    if (name === '' || !hasFields || /^(Cast|TimestampConverter)$/.test(name)) shape = undefined
  }
  if (shape === undefined || needs === undefined) return []
  const { kind } = shape
  if (needs.value === 'bytes')
    return kind === 'bytes' ? [] : fail(shape, `${needs.user} needs bytes`, 'Use ByteArrayConverter')
  if (needs.value === 'schema' || needs.value === 'struct') {
    if (kind === 'schemaless') return fail(shape, `${needs.user} needs a schema`, WITH_SCHEMA)
    if (needs.value === 'schema') return []
  }
  if (kind === 'schemaless') return []
  return fail(shape, `${needs.user} needs a value with fields`, `Use ${WITH_FIELDS}, or add the transform HoistField`)
}

/** Checks that a source's value converter can write its structs. */
export function checkSourcePipeline(
  { value, transforms }: PipelineSettings,
  needs: DataNeeds | undefined,
): SettingWarning[] {
  const shape = shapeOf(value)
  const isUnchanged = transforms.every(({ className }) => KEEPS_DATA.test(KAFKA_TRANSFORM.exec(className)?.[1] ?? ''))
  if (needs?.value !== 'struct' || !isUnchanged || (shape?.kind !== 'bytes' && shape?.kind !== 'number')) return []
  const message = `${needs.user} writes structs, but ${shape.setting} is ${shortNames(value.className)[0]}. Use ${WITH_FIELDS}`
  return [{ setting: shape.setting, message, failsRecords: true }]
}

function shapeOf({ prefix, className, properties }: StepSettings): Shape | undefined {
  const [, name = ''] = /^org\.apache\.kafka\.connect\.\w+\.(\w+)Converter$/.exec(className) ?? []
  const setting = prefix.slice(0, -1)
  if (name === 'Json') {
    const hasSchema = properties['schemas.enable']?.trim().toLowerCase() !== 'false' || properties['schema.content']
    const cause = `${prefix}schemas.enable is false`
    return hasSchema ? undefined : { kind: 'schemaless', setting: `${prefix}schemas.enable`, cause }
  }
  if (name === '') return undefined
  const kind = name === 'String' ? 'string' : name === 'ByteArray' ? 'bytes' : 'number'
  return { kind, setting, cause: `${setting} is ${name}Converter` }
}

function fail({ setting, cause }: Shape, need: string, remedy: string): SettingWarning[] {
  return [{ setting, message: `${need}, but ${cause}. ${remedy}`, failsRecords: true }]
}
