import type { Properties, SettingProblems } from '@ottla/connect'
import { messageOf } from '@ottla/platform'
import { z } from 'zod'
import { normalizeWarehouse, STORAGE_NAMES } from '../files/locations.ts'
import type { StringMap } from '../format/metadata.ts'

const PREFIX = 'iceberg.catalog.'
const text = (description: string) => z.string().optional().describe(description)
const secret = (description: string) => z.string().optional().meta({ description, isSecret: true })

/** The settings of the catalog and of the store, under the names of Apache's sink. */
export const catalogSettings = {
  'iceberg.catalog': text("The catalog's name. As in Apache's sink, it is only a label."),
  'iceberg.catalog.type': text('`rest` or `built-in`. The default is `rest` if there is a URI.'),
  'iceberg.catalog.uri': text('The URL of an Iceberg REST catalog, without `/v1`.'),
  'iceberg.catalog.warehouse': text(
    "The built-in catalog's directory or bucket, or the warehouse to request from a REST catalog.",
  ),
  'iceberg.catalog.prefix': text("The part of a REST catalog's paths after `/v1`. The catalog usually supplies it."),
  'iceberg.catalog.token': secret('A bearer token for the REST catalog.'),
  'iceberg.catalog.credential': secret('The OAuth2 client, as `ID:SECRET`.'),
  'iceberg.catalog.oauth2-server-uri': text(
    "The OAuth2 token endpoint. The default is the catalog's `/v1/oauth/tokens`.",
  ),
  'iceberg.catalog.scope': text('The OAuth2 scope. The default is `catalog`.'),
  'iceberg.catalog.audience': text('The OAuth2 audience.'),
  'iceberg.catalog.resource': text('The OAuth2 resource.'),
  'iceberg.catalog.table-root': text(
    'For a REST catalog that chooses no location, such as Glue: new tables are created at `ROOT/NAMESPACE/NAME`.',
  ),
  'iceberg.catalog.rest.sigv4-enabled': text('`true` signs requests with AWS Signature Version 4.'),
  'iceberg.catalog.rest.signing-name': text(
    'The AWS service. The default is `glue` or `s3tables` for their URLs, and otherwise `execute-api`.',
  ),
  'iceberg.catalog.rest.signing-region': text(
    "The region of the signature. The default is the URL's, or `client.region`.",
  ),
  'iceberg.catalog.rest.access-key-id': secret(
    "The access key that signs requests. The default is the AWS SDK's credential chain.",
  ),
  'iceberg.catalog.rest.secret-access-key': secret("That access key's secret."),
  'iceberg.catalog.rest.session-token': secret("That access key's session token."),
  'iceberg.catalog.client.region': text('The region of the S3 bucket.'),
  'iceberg.catalog.s3.endpoint': text('The URL of an S3-compatible server.'),
  'iceberg.catalog.s3.access-key-id': secret("The access key's ID. The default is the AWS SDK's credential chain."),
  'iceberg.catalog.s3.secret-access-key': secret("The access key's secret."),
  'iceberg.catalog.s3.session-token': secret('The session token of temporary credentials.'),
}

/** The values of Iceberg's properties that describe what this client does anyway. */
const ACCEPTED = new Map([
  ['type', /^(rest|built-in)$/i],
  ['catalog-impl', /^org\.apache\.iceberg\.rest\.RESTCatalog$/],
  ['io-impl', /^org\.apache\.iceberg\.[\w.]+\.(S3|Hadoop|Resolving|ADLS)FileIO$/],
  ['rest.auth.type', /^(oauth2|sigv4|none)$/i],
  ['rest.sigv4-enabled', /^(true|false)$/i],
  ['token-refresh-enabled', /^true$/i],
  ...['token-exchange-enabled', 'rest-metrics-reporting-enabled', 's3.remote-signing-enabled'].map(
    (name) => [name, /^false$/i] as const,
  ),
])
const OF_REST =
  /^(prefix|token|credential|oauth2-server-uri|scope|audience|resource|catalog-impl|table-root|header\..*)$/

/** Returns the catalog's properties without their prefix. An empty one counts as absent. */
export function readCatalogProperties(properties: Properties): StringMap {
  const given = Object.entries(properties).filter(([name, value]) => name.startsWith(PREFIX) && value?.trim())
  return Object.fromEntries(given.map(([name, value]) => [name.slice(PREFIX.length), value!.trim()]))
}

export function usesSigV4(properties: StringMap): boolean {
  return /^true$/i.test(properties['rest.sigv4-enabled'] ?? '') || /^sigv4$/i.test(properties['rest.auth.type'] ?? '')
}

export function findSigningRegion(properties: StringMap): string | undefined {
  return (
    properties['rest.signing-region'] ??
    /\.([a-z]{2}-[a-z-]+-\d+)\.amazonaws\./.exec(properties.uri ?? '')?.[1] ??
    properties['client.region']
  )
}

/** Checks the settings without a request. The messages quote no value that may be a secret. */
export function findCatalogProblems(properties: Properties): SettingProblems {
  const catalog = readCatalogProperties(properties)
  const problems: Record<string, string> = {}
  for (const [name, value] of Object.entries(catalog)) {
    const problem = findProblem(name, value, catalog)
    if (problem !== undefined) problems[PREFIX + name] = `${PREFIX}${name} ${problem}`
  }
  for (const [name, value] of Object.entries(properties)) {
    if (name.startsWith('iceberg.hadoop') && value)
      problems[name] = `${name} is not supported; set ${PREFIX}s3.* instead`
  }
  if (catalog.uri === undefined && catalog.warehouse === undefined) {
    problems[`${PREFIX}warehouse`] =
      `set ${PREFIX}warehouse to a directory or a bucket, or ${PREFIX}uri to a REST catalog`
  }
  return problems
}

function findProblem(name: string, value: string, catalog: StringMap): string | undefined {
  const { uri } = catalog
  if (usesSigV4({ [name]: value }) && !(uri && findSigningRegion(catalog)))
    return `cannot be ${value} without ${PREFIX}uri and ${PREFIX}rest.signing-region`
  if (/^rest\.(signing|access|secret|session)-/.test(name) && !usesSigV4(catalog))
    return `needs ${PREFIX}rest.sigv4-enabled=true`
  if (
    /^rest\.(access|secret|session)-/.test(name) &&
    !(catalog['rest.access-key-id'] && catalog['rest.secret-access-key'])
  )
    return "needs both the access key's ID and its secret"
  if (ACCEPTED.get(name)?.test(value) === false)
    return `cannot be ${value}: only the built-in catalog and REST catalogs with a token, OAuth2 or SigV4 are supported`
  if (uri === undefined && OF_REST.test(name)) return `needs ${PREFIX}uri`
  if (name === 'type' && /rest/i.test(value) !== (uri !== undefined))
    return `is ${value}, which ${uri ? 'takes no' : 'needs'} ${PREFIX}uri`
  if (name.endsWith('uri') && !(/^https?:\/\/[^/@]+(\/|$)/i.test(value) && URL.canParse(value)))
    return 'must be an HTTP or HTTPS URL without a password'
  if (/^(token$|header\.)/.test(name) && /[^ -~]/.test(value)) return 'has a character that HTTP headers cannot contain'
  if (/^header\.x-iceberg-access-delegation$/i.test(name) && value !== 'vended-credentials')
    return 'must be vended-credentials; remote signing is not supported'
  if (name === 'table-root' || (name === 'warehouse' && uri === undefined)) return findWarehouseProblem(value)
  const isKnown = PREFIX + name in catalogSettings || ACCEPTED.has(name) || STORAGE_NAMES.has(name)
  return isKnown || /^(header\.[\w-]+$|storage\.(s3|aws|azure)\.)/.test(name) ? undefined : 'is not supported'
}

function findWarehouseProblem(warehouse: string): string | undefined {
  try {
    normalizeWarehouse(warehouse)
    return undefined
  } catch (error) {
    return `is not valid: ${messageOf(error)}`
  }
}
