import type { ConfigDef, ConfigOf } from '../../config/config-def.ts'
import { type Original, originalSetting } from '../../config/original-settings.ts'

const flag = (value: boolean, doc: string) => ({ type: 'BOOLEAN', default: value, importance: 'MEDIUM', doc }) as const
const text = (value: string, doc: string) => ({ type: 'STRING', default: value, importance: 'LOW', doc }) as const
const amount = (value: number, doc: string) => ({ type: 'INT', default: value, importance: 'LOW', doc }) as const
const choice = (values: readonly string[], doc: string) => ({
  ...text(values[0]!, doc),
  check: (value: string) => (values.includes(value) ? undefined : `it has to be ${values.join(' or ')}`),
})

export const apicurioSettings = {
  'apicurio.registry.url': {
    type: 'STRING',
    importance: 'HIGH',
    doc: "The URL of the registry's API, such as http://registry:8080/apis/registry/v2.",
    check: (url: string) => {
      if (!/^https?:/.test(url) || !URL.canParse(url)) return 'it has to start with http:// or https://'
      if (!url.includes('/apis/registry/v3')) return undefined
      return "this converter has the formats of Apicurio 2.6. For those of Apicurio 3's AvroConverter, use /apis/registry/v2 with apicurio.registry.headers.enabled=false, apicurio.registry.as-confluent=true and apicurio.registry.use-id=contentId"
    },
  },
  'apicurio.registry.auto-register': flag(false, 'Whether to register schemas.'),
  'apicurio.registry.auto-register.if-exists': choice(
    ['RETURN_OR_UPDATE', 'RETURN', 'UPDATE', 'FAIL'],
    'What the registry does if the artifact exists.',
  ),
  'apicurio.registry.find-latest': flag(
    false,
    "Whether to write with the artifact's latest version, unless schemas are registered.",
  ),
  'apicurio.registry.artifact.group-id': text('default', 'The group of the artifacts.'),
  'apicurio.registry.artifact.artifact-id': text('', 'The artifact. The default is TOPIC-key or TOPIC-value.'),
  'apicurio.registry.headers.enabled': flag(
    true,
    "For Avro, whether the schema's ID is in a header instead of before the data.",
  ),
  'apicurio.registry.as-confluent': flag(false, 'For Avro, whether an ID before the data has 4 bytes instead of 8.'),
  'apicurio.registry.use-id': choice(['globalId', 'contentId'], "For Avro, which of a schema's IDs a record has."),
  'apicurio.registry.check-period-ms': amount(30_000, 'How long the latest version is cached.'),
  'apicurio.registry.retry-count': amount(3, 'How often a request is retried.'),
  'apicurio.registry.retry-backoff-ms': amount(300, 'The backoff before the first retry.'),
  'apicurio.auth.username': text('', 'The user for basic authentication.'),
  'apicurio.auth.password': { type: 'PASSWORD', default: '', importance: 'LOW', doc: "That user's password." },
  'replace.null.with.default': flag(true, "Whether a null becomes its field's default."),
} as const satisfies ConfigDef

export type ApicurioConfig = ConfigOf<typeof apicurioSettings>

const { fixed, noEffect, supported, unsupported } = originalSetting

export const apicurioOriginal: Original = {
  name: "Apicurio's converters 2.6",
  settings: {
    'apicurio.registry.request.headers.*': supported('Adds an HTTP header to each request.'),
    'apicurio.registry.artifact-resolver-strategy': fixed('io.apicurio.registry.serde.strategy.TopicIdStrategy'),
    'apicurio.registry.avro.encoding': fixed('BINARY'),
    'apicurio.registry.id-handler': unsupported('For IDs of 4 bytes, set apicurio.registry.as-confluent=true.'),
    'apicurio.registry.global-id': noEffect('Apicurio 2 ignores it too. Use apicurio.registry.auto-register.'),
    'apicurio.*': unsupported(),
    'schemas.enable': noEffect('Schemas are stored in the registry.'),
    'connect.meta.data': fixed('true'),
    'enhanced.avro.schema.support': fixed('false'),
    'decimal.format': fixed('BASE64'),
  },
}
