import type { RegistryState } from '../registry/state.ts'
import { checkContext, DEFAULT_CONTEXT, inContext, inContextOf } from '../registry/subject.ts'
import type { Call, Route, Routes } from './call.ts'

/** Paths that are about contexts themselves, or independent of any context. */
const global = /^(\/|\/openapi\.json|\/contexts.*|\/schemas\/types|\/v1\/.*)$/

/**
 * Adds a copy of each route under `/contexts/{context}`, where unqualified subjects belong to that context. Also
 * resolves subject aliases.
 */
export function inContexts(state: RegistryState, routes: Routes): Routes {
  const entries = Object.entries(routes).flatMap(([name, route]): [string, Route][] => {
    const [method = '', url = ''] = name.split(' ')
    const named: Route = (call) => route(resolved(state, url, call))
    if (global.test(url)) return [[name, route]]
    return [
      [name, named],
      [`${method} /contexts/:context${url}`, (call) => named(inPathContext(url, call))],
    ]
  })
  return Object.fromEntries(entries)
}

function inPathContext(url: string, call: Call): Call {
  const { context: given = '', ...params } = call.params
  const context = checkContext(given)
  if (context === DEFAULT_CONTEXT) return { ...call, params }
  const qualified = (name: unknown) => inContext(typeof name === 'string' ? name : '', context)
  if (url.includes(':subject')) return { ...call, params: { ...params, subject: qualified(params.subject) } }
  // The config and mode of a schema context are stored under the subject with an empty name in that context.
  if (/^\/(config|mode)$/.test(url)) return { ...call, params: { ...params, subject: qualified('') } }
  if (url.startsWith('/associations')) return { ...call, params, query: { ...call.query, context } }
  const { subject, subjectPrefix } = call.query
  const query = url.startsWith('/schemas/ids/')
    ? { subject: qualified(subject) }
    : { subjectPrefix: qualified(subjectPrefix) }
  return { ...call, params, query: { ...call.query, ...query } }
}

function resolved(state: RegistryState, url: string, call: Call): Call {
  const isOfKey = url.includes('/deks/')
  const nameOf = (subject: string) => {
    const settings = state.settings('CONFIG', subject)
    const alias = (isOfKey ? settings?.aliasForDeks : undefined) ?? settings?.alias
    return typeof alias === 'string' && alias !== '' ? inContextOf(alias, subject) : subject
  }
  const { subject } = call.params
  if (subject !== undefined && (isOfKey || /^(\/compatibility)?\/subjects\//.test(url))) {
    const name = nameOf(subject)
    return name === subject ? call : { ...call, params: { ...call.params, subject: name } }
  }
  const { subject: asked } = call.query
  if (typeof asked !== 'string' || !url.startsWith('/schemas/ids/')) return call
  return { ...call, query: { ...call.query, subject: nameOf(asked) } }
}
