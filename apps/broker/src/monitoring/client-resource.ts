import { BinaryReader, BinaryWriter, WireType } from '@bufbuild/protobuf/wire'
import type { ClientMetricsPush } from '@ottla/broker'

/** Field numbers of OTLP. MetricsData and the export request have the same layout. */
const METRICS_DATA = { resourceMetrics: 1 }
const RESOURCE_METRICS = { resource: 1, scopeMetrics: 2 }
const RESOURCE = { attributes: 1 }
const KEY_VALUE = { key: 1, value: 2 }
const ANY_VALUE = { stringValue: 1 }

/**
 * The maximum number of OTLP resources in one telemetry push. The Java client sends one resource per metric, and the
 * broker adds its attributes to each resource.
 */
const RESOURCES_MAX = 10_000
const FIELDS_MAX = 100_000

/**
 * Adds the broker's attributes for a client to each resource in its telemetry push, replacing attributes with the same
 * names. The metrics themselves are copied without parsing. Throws if the bytes are not a valid OTLP message.
 */
export function withClientAttributes({ metrics, client }: ClientMetricsPush): Uint8Array {
  const fieldsOf = fieldReader()
  const attributes = Object.entries(client).map(([key, value]) => field(RESOURCE.attributes, keyValueOf(key, value)))
  const ofBroker = Buffer.concat(attributes)
  const isOwn = (attribute: Uint8Array) =>
    fieldsOf(attribute, KEY_VALUE.key).every((key) => !Object.hasOwn(client, Buffer.from(key).toString()))
  const resources = fieldsOf(metrics, METRICS_DATA.resourceMetrics)
  if (resources.length > RESOURCES_MAX) throw new RangeError(`a push may have at most ${RESOURCES_MAX} resources`)
  const rewritten = resources.map((resourceMetrics) => {
    const sent = fieldsOf(resourceMetrics, RESOURCE_METRICS.resource).flatMap((resource) =>
      fieldsOf(resource, RESOURCE.attributes),
    )
    const kept = sent.filter(isOwn).map((attribute) => field(RESOURCE.attributes, attribute))
    const resource = field(RESOURCE_METRICS.resource, Buffer.concat([...kept, ofBroker]))
    const scopes = fieldsOf(resourceMetrics, RESOURCE_METRICS.scopeMetrics).map((scope) =>
      field(RESOURCE_METRICS.scopeMetrics, scope),
    )
    return field(METRICS_DATA.resourceMetrics, Buffer.concat([resource, ...scopes]))
  })
  return Buffer.concat(rewritten)
}

/**
 * Returns a function that extracts the length-delimited fields with a given field number from a Protobuf message. The
 * limit on the number of fields read applies to all calls of that function together.
 */
function fieldReader(): (message: Uint8Array, wanted: number) => Uint8Array[] {
  let count = 0
  return (message, wanted) => {
    const found: Uint8Array[] = []
    const reader = new BinaryReader(message)
    while (reader.pos < reader.len) {
      if (++count > FIELDS_MAX) throw new RangeError(`a push may have at most ${FIELDS_MAX} fields around its metrics`)
      const [number, wireType] = reader.tag()
      if (number === wanted && wireType === WireType.LengthDelimited) found.push(reader.bytes())
      else reader.skip(wireType, number)
    }
    return found
  }
}

function keyValueOf(key: string, value: string): Uint8Array {
  const anyValue = field(ANY_VALUE.stringValue, Buffer.from(value))
  return Buffer.concat([field(KEY_VALUE.key, Buffer.from(key)), field(KEY_VALUE.value, anyValue)])
}

function field(number: number, content: Uint8Array): Uint8Array {
  return new BinaryWriter().tag(number, WireType.LengthDelimited).bytes(content).finish()
}
