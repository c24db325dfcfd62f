/** Translates the parameters that psql, hosted services, Prisma and Rails put into a URL to those of JDBC. */
import { ConfigError } from '@ottla/connect'
import type { Dialect } from '../sql/database.ts'
import { doubleQuoted } from '../sql/standard-sql.ts'

type Parameters = Map<string, string>
type Translations = Readonly<Record<string, (value: string) => Readonly<Record<string, string>>>>

/** Ignoring one of these would connect to another place, or with a weaker check. */
const DECISIVE =
  /^(host(addr)?|port|dbname|database|service|socket|schema|.*search_?path|require.*|verify.*|.*(ssl|tls).*|gssencmode|target_session_attrs)$/
/** The values with which such a parameter asks for nothing. */
const NEUTRAL = [
  'gssencmode=disable',
  'gssencmode=prefer',
  'target_session_attrs=any',
  'sslnegotiation=postgres',
  'sslsni=1',
  'sslcompression=0',
]

const sslaccept = (value: string) => ({ sslmode: value === 'accept_invalid_certs' ? 'require' : 'verify-full' })

const translations: Readonly<Record<Dialect['name'], Translations>> = {
  PostgreSQL: {
    schema: (name) => ({ currentschema: doubleQuoted(name) }),
    schema_search_path: (currentschema) => ({ currentschema }),
    search_path: (currentschema) => ({ currentschema }),
    application_name: (applicationname) => ({ applicationname }),
    connect_timeout: (connecttimeout) => ({ connecttimeout }),
    pgbouncer: (value) => (value === 'true' ? { preparethreshold: '0' } : {}),
    // A certificate that a known authority has issued for the host protects against the same attack.
    channel_binding: (value) => (value === 'require' ? { sslmode: 'verify-full' } : {}),
    sslrootcert: (sslrootcert) => (sslrootcert === 'system' ? { sslmode: 'verify-full' } : { sslrootcert }),
    sslaccept,
  },
  MySQL: {
    'ssl-mode': (sslmode) => ({ sslmode }),
    ssl_mode: (sslmode) => ({ sslmode }),
    'ssl-ca': (sslrootcert) => ({ sslrootcert }),
    sslca: (sslrootcert) => ({ sslrootcert }),
    sslaccept,
  },
  SQLite: {},
}

/** Both maps have their names in lower case. */
export function translateParameters({ name: dialect }: Dialect, given: ReadonlyMap<string, string>): Parameters {
  const known = translations[dialect]
  const parameters = new Map([...given].filter(([name]) => !Object.hasOwn(known, name)))
  for (const [name, value] of [...given].filter(([one]) => Object.hasOwn(known, one))) {
    for (const [to, text] of Object.entries(known[name]!(value)))
      if (to !== 'sslmode' || text === 'verify-full' || !parameters.has(to)) parameters.set(to, text)
  }
  // The databases' own clients check the certificate once an authority is given.
  if (parameters.has('sslrootcert') && /^required?$/i.test(parameters.get('sslmode') ?? ''))
    parameters.set('sslmode', 'verify-ca')
  return parameters
}

/** Returns the parameters that have no effect, and throws if one of them must not be ignored. */
export function listUnused(
  side: 'source' | 'target',
  parameters: ReadonlyMap<string, string>,
  used: readonly string[],
): string[] {
  const unused = [...parameters.keys()].filter((name) => !used.includes(name))
  const decisive = unused.find(
    (name) => (DECISIVE.test(name) || name === 'options') && !NEUTRAL.includes(`${name}=${parameters.get(name)}`),
  )
  if (decisive === undefined) return unused
  throw new ConfigError(`the ${side}'s address cannot have the parameter ${decisive}; it takes ${used.join(', ')}`)
}
