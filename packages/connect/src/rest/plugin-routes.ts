import { HttpError } from '@ottla/http-server'
import { z } from 'zod'
import { describeConfig } from '../config/config-answer.ts'
import type { Properties } from '../config/config-def.ts'
import { definedEntries } from '../config/properties.ts'
import type { Plugin } from '../plugin.ts'
import { findPlugin } from '../plugin-name.ts'
import { adviseOnMissing } from '../runtime/missing-plugin.ts'
import { BUILT_IN_VERSION, type Plugins, versionProblem } from '../runtime/plugins.ts'
import { settingsOf } from '../settings/connector-settings.ts'
import { inheritDefaults } from '../worker/stored-defaults.ts'
import { validateConnector } from '../worker/validation/validation.ts'
import { listWrittenTopics } from '../worker/validation/written-topics.ts'
import * as results from './results.ts'
import { isTrue, parseBody, type RestRequest, type Route, route, settingsBody } from './route.ts'

const listQuery = z.object({ connectorsOnly: z.boolean().default(true) })
const validateQuery = z.object({ warnings: z.boolean().optional(), only: z.enum(['topics', 'defaults']).optional() })
const describeQuery = z.object({ version: z.string().optional() })

export const pluginRoutes: readonly Route[] = [
  route('GET /connector-plugins', 'List plug-ins', { query: listQuery, result: results.plugins }, list),
  route(
    'GET /connector-plugins/{name}/config',
    'Get the settings of a plug-in',
    { query: describeQuery, result: results.definitions },
    describe,
  ),
  route(
    'PUT /connector-plugins/{name}/config/validate',
    'Validate a connector config',
    { query: validateQuery, body: settingsBody, result: results.validation },
    validate,
  ),
]

function list({ herder, query }: RestRequest): unknown {
  const { plugins } = herder.parts
  const connectors = [...plugins.connectors.values()].map(({ className, kind, version }) => ({
    class: className,
    type: kind,
    version,
  }))
  if (isTrue(query.get('connectorsOnly') ?? 'true')) return connectors
  const others = Object.entries(othersOf(plugins)).flatMap(([type, known]) =>
    [...known.values()].map(({ className, version = BUILT_IN_VERSION }) => ({ class: className, type, version })),
  )
  return [...connectors, ...others]
}

function describe({ herder, name, query }: RestRequest): unknown {
  const { plugins } = herder.parts
  const connector = findPlugin(plugins.connectors, name)
  const plugin = connector ?? Object.values(othersOf(plugins)).flatMap((known) => findPlugin(known, name) ?? [])[0]
  if (plugin === undefined) throw new HttpError(404, `Unknown plugin ${name}.`)
  const problem = versionProblem(plugin, query.get('version') ?? undefined)
  if (problem !== undefined) throw new HttpError(400, problem)
  return describeConfig({ ...plugin.config, ...(connector && settingsOf(connector)) })
}

async function validate(request: RestRequest): Promise<unknown> {
  const { herder, name } = request
  const { connectors } = herder.parts.plugins
  const given = parseBody(request, settingsBody)
  const plugin = findPlugin(connectors, name)
  if (plugin === undefined) throw new HttpError(404, `Unknown plugin ${name}. ${adviseOnMissing(name, connectors)}`)
  if (findPlugin(connectors, given['connector.class']?.trim() ?? '') !== plugin)
    throw new HttpError(400, `connector.class in the settings is not ${name}`)
  if (request.query.get('only') === 'topics') {
    const writes = listWrittenTopics(herder.parts.plugins, Object.fromEntries(definedEntries(given as Properties)))
    return { name, error_count: 0, groups: [], configs: [], writes }
  }
  if (request.query.get('only') === 'defaults')
    return { name, error_count: 0, groups: [], configs: [], defaults: herder.parts.properties.defaults ?? null }
  const { warnings, ...answer } = await validateConnector(herder.parts, await inheritDefaults(herder.parts, given))
  return isTrue(request.query.get('warnings')) ? { ...answer, warnings } : answer
}

function othersOf(plugins: Plugins): Readonly<Record<string, ReadonlyMap<string, Plugin<unknown>>>> {
  return {
    converter: plugins.converters,
    header_converter: plugins.headerConverters,
    transformation: plugins.transformations,
    predicate: plugins.predicates,
  }
}
