import { isSecretSetting, messageOf } from '@ottla/platform'
import { ConnectApi } from '@ottla/platform/internal/connect-api'
import { defaultsNames } from '@ottla/platform/internal/defaults'
import { HIDDEN_SECRET } from '../../security/connect-secrets.ts'
import type { Services } from '../adapter.ts'
import { type Adapter, type Difference, deletionOf, inTurn, type Risk, type Step, variableFor } from '../adapter.ts'
import type { DeclaredConnector } from '../declaration.ts'
import { escapeVariables } from '../file/variables.ts'

type Config = DeclaredConnector['config']

export interface ConnectorState {
  readonly config: Config
  readonly state: NonNullable<DeclaredConnector['state']>
  /** The topics that it has used, if undeclared resources were read. */
  readonly topics: readonly string[]
}

/** Has only the parts that change. */
interface Work {
  readonly config?: Config | undefined
  readonly state?: DeclaredConnector['state']
}

interface Validation {
  readonly configs: readonly { readonly value: { readonly name: string; readonly errors: readonly string[] } | null }[]
  readonly warnings?: readonly { readonly setting?: string; readonly message: string }[]
}

const OTHER_DEFAULTS: Risk = {
  type: 'key-moves',
  reason: 'other defaults can change the types of fields, the registered schemas and the bytes of keys',
}
const VERBS = { running: 'resume', paused: 'pause', stopped: 'stop' } as const
const apiOf = ({ connect }: Services) => new ConnectApi((method, path, body) => connect!.request(method, path, body))

/** Whether a connector names the topics that it reads, as every sink does. */
function readsTopics(config: Config): boolean {
  return config.topics !== undefined || config['topics.regex'] !== undefined
}

export const connectors: Adapter<ReadonlyMap<string, ConnectorState>, Work> = {
  kind: 'connector',
  section: 'connectors',
  service: 'connect',

  async read(services, declaration, depth) {
    const connect = apiOf(services)
    const listed = await connect.list(['info', 'status'])
    const found = new Map<string, ConnectorState>()
    for (const [name, { info, status }] of Object.entries(listed)) {
      const state = status?.connector.state.toLowerCase()
      const needsTopics = depth === 'names' && declaration.prefixes.length > 0
      found.set(name, {
        config: info.config,
        state: state === 'paused' || state === 'stopped' ? state : 'running',
        topics: needsTopics ? await connect.topics(name) : [],
      })
    }
    return found
  },

  plan(declaration, existing) {
    return [...declaration.connectors].flatMap(([name, { at, config, ...declared }]): Step<Work>[] => {
      const current = existing.get(name)
      const differences: Difference[] = []
      for (const field of new Set([...Object.keys(config), ...Object.keys(current?.config ?? {})])) {
        const [from, to] = [current?.config[field], config[field]]
        // The worker keeps a connector's table of defaults unless the settings name another.
        if (from === to || field === 'name' || (field === 'defaults' && to === undefined)) continue
        const hasVariable = to !== undefined && declaration.redact(to) !== to
        const isSecret = hasVariable || [from, to].some((value) => isSecretSetting(field, value))
        const isOnlyVariable = hasVariable && /^\$\{\w+\}$/.test(declaration.redact(to))
        differences.push(
          isSecret
            ? { field, from: from && HIDDEN_SECRET, to: isOnlyVariable ? to : to && HIDDEN_SECRET }
            : { field, from, to },
        )
      }
      const work = {
        config: differences.length > 0 ? config : undefined,
        state: declared.state === (current?.state ?? 'running') ? undefined : declared.state,
      }
      const changesDefaults =
        current && config.defaults && config.defaults !== (current.config.defaults ?? defaultsNames[0])
      const risks = changesDefaults ? [OTHER_DEFAULTS] : []
      if (work.state !== undefined) differences.push({ field: 'state', from: current?.state, to: work.state })
      return differences.length === 0
        ? []
        : [
            {
              action: current ? 'update' : 'create',
              name,
              at,
              differences,
              risks,
              feedsSql: !readsTopics(config),
              work,
            },
          ]
    })
  },

  undeclared(declaration, existing) {
    return [...existing.keys()]
      .filter((name) => !declaration.connectors.has(name))
      .map((name) => ({ step: deletionOf(name, {}), names: [name] }))
  },

  topicsInUse(declaration, existing, deleted) {
    const kept = [...existing].filter(([name]) => !deleted.has(name)).map(([, connector]) => connector)
    const named = [...kept, ...declaration.connectors.values()].flatMap(({ config }) =>
      Object.entries(config).flatMap(([key, value]) =>
        /(^|\.)topics?(\.name)?$/.test(key) ? value.trim().split(/\s*,\s*/) : [],
      ),
    )
    return [...named, ...kept.flatMap(({ topics }) => topics)]
  },

  async check(services, steps, context) {
    for (const { name, at, work } of steps) {
      if (work.config === undefined) continue
      try {
        const { configs, warnings = [] } = await apiOf(services).validate<Validation>(
          work.config['connector.class']!,
          work.config,
        )
        for (const { value } of configs)
          for (const error of value?.errors ?? []) context.problem(at, `connector ${name}: ${value!.name}: ${error}`)
        for (const { setting, message } of warnings)
          context.warn(at, `connector ${name}: ${setting ? `${setting}: ` : ''}${message}`)
      } catch (error) {
        context.problem(at, `connector ${name}: ${messageOf(error)}`)
      }
    }
  },

  apply(services, steps, report) {
    const connect = apiOf(services)
    const send = async ({ name, action, work: { config, state } }: Step<Work>) => {
      if (action === 'delete') return connect.delete(name)
      if (action === 'create') return connect.create(name, config!, state?.toUpperCase())
      const setState = () => state && connect.setState(name, VERBS[state])
      // A connector must not run with its old settings after a resume, nor with its new ones before a pause.
      if (state !== 'running') await setState()
      if (config !== undefined) await connect.configure(name, config)
      return state === 'running' && setState()
    }
    return inTurn(steps, send, report)
  },

  describe(existing) {
    const entries = [...existing].map(([name, { state, config }]) => {
      const settings = Object.entries(config)
        .filter(([key]) => key !== 'name')
        .map(([key, value]) => {
          const isSecret = isSecretSetting(key, value) && !/^(|true|false|\$\{[a-z]\w*:[^}]*\})$/.test(value)
          return [key, isSecret ? `\${${variableFor(name, key)}}` : escapeVariables(value)]
        })
      return [name, { state, config: Object.fromEntries(settings) }]
    })
    return { connectors: Object.fromEntries(entries) }
  },
}
