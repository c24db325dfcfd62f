export const formats = ['binary', 'json', 'text', 'avro', 'protobuf', 'jsonschema'] as const

/** How keys and values are embedded in the JSON of a request or response. */
export type Format = (typeof formats)[number]

export const V2_TYPE = 'application/vnd.kafka.v2+json'

export function typeOf(format: Format): string {
  return `application/vnd.kafka.${format}.v2+json`
}

export const formatTypes = formats.map(typeOf)

export function formatOf(mediaType: string): Format | undefined {
  return formats[formatTypes.indexOf(mediaType)]
}
