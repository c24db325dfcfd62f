import { ConfigError, type Properties } from '@ottla/connect'
import { usedParameters } from '../jdbc/jdbc-database.ts'
import { addressOfSink, type DatabaseAddress, describeAddress, withConnection } from './address.ts'
import { listUnused } from './address-parameters.ts'
import { addressOfSource, kindOf, liveSettings, namesOf } from './connector-settings.ts'
import type { SyncPlan } from './plan-sync.ts'

interface UpdateRequest extends Pick<SyncPlan, 'source' | 'sink'> {
  readonly name: string
  readonly from: DatabaseAddress | undefined
  readonly to: DatabaseAddress | undefined
  readonly upgrades: boolean
}

const LOGIN_SETTING = /^database\.(user|password|ssl.*|allowPublicKeyRetrieval)$/

/** Returns the settings of a sync with new logins, after trying them. The parameters that an address omits stay. */
export async function planUpdate({
  name,
  from,
  to,
  upgrades,
  source,
  sink,
}: UpdateRequest): Promise<Pick<SyncPlan, 'source' | 'sink' | 'unused'>> {
  const isIceberg = !('connection.url' in sink)
  if (to !== undefined && isIceberg) throw new ConfigError('the sync writes Iceberg tables, which have no address')
  const unused = {
    source: from ? listUnused('source', from.parameters, kindOf(addressOfSource(source))!.parameters) : [],
    target: to ? listUnused('target', to.parameters, usedParameters[to.dialect.name].split(' ')) : [],
  }
  return {
    unused,
    source: {
      ...(upgrades && liveSettings(name, isIceberg)),
      ...source,
      ...(from && (await loginOfSource(name, source, from))),
    },
    sink: { ...(upgrades ? withoutEndlessRetries(sink) : sink), ...(to && (await loginOfSink(sink, to))) },
  }
}

/** Up to release 0.6, a sync set this to outlast an outage. It also made the sink retry a permanent error for ever. */
function withoutEndlessRetries(sink: Properties): Properties {
  const { 'flush.max.retries': count, ...others } = sink
  return count === String(2 ** 31 - 1) ? others : sink
}

async function loginOfSource(name: string, settings: Properties, given: DatabaseAddress): Promise<Properties> {
  const address = combine('source', addressOfSource(settings), given)
  const own = await withConnection(address, (connection) =>
    kindOf(address)!.settingsFor(connection, { ...namesOf(name), address, kafka: {} }),
  )
  if (![undefined, settings['schema.include.list']].includes(own['schema.include.list']))
    throw otherPlace('source', 'schema')
  return Object.fromEntries(Object.entries(own).filter(([setting]) => LOGIN_SETTING.test(setting)))
}

async function loginOfSink(settings: Properties, given: DatabaseAddress): Promise<Properties> {
  const known = addressOfSink(settings)
  const address = combine('target', known, given)
  if (['currentschema', 'options'].some((name) => address.parameters.get(name) !== known.parameters.get(name)))
    throw otherPlace('target', 'schema')
  await withConnection(address, (connection) => connection.nowMs())
  const query = new URLSearchParams([...address.parameters])
  return {
    'connection.url': `${known.jdbcUrl.split('?')[0]}${query.size === 0 ? '' : `?${query}`}`,
    'connection.username': address.user,
    'connection.password': address.password,
  }
}

function combine(side: string, known: DatabaseAddress, given: DatabaseAddress): DatabaseAddress {
  if (known.dialect !== given.dialect || describeAddress(known) !== describeAddress(given))
    throw otherPlace(side, `database than ${describeAddress(known)}`)
  return { ...given, parameters: new Map([...known.parameters, ...given.parameters]) }
}

function otherPlace(side: string, place: string): ConfigError {
  return new ConfigError(`the ${side}'s address names another ${place}, which needs a new sync`)
}
