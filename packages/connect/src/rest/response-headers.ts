import type { FastifyInstance, FastifyReply } from '@ottla/http-server'
import { ConfigError } from '../errors.ts'
import type { RestConfig } from '../settings/rest-settings.ts'

/** Adds the CORS headers and those of `response.http.headers.config`. Throws a ConfigError for a rule that is not valid. */
export function responseHeaders(config: RestConfig, now: () => number): (server: FastifyInstance) => void {
  // A rule that contains a comma is quoted.
  const texts = config['response.http.headers.config'].match(/"[^"]*"|[^,\s][^,]*/g) ?? []
  const rules = texts.map((text) => parseRule(text.replace(/^"(.*)"$/, '$1').trim()))
  return (server) => {
    server.addHook('onRequest', async (_request, reply) => {
      for (const { name, value, isDate, isAdded } of rules) {
        const text = isDate ? new Date(now() + Number(value)).toUTCString() : value
        reply.header(name, isAdded && reply.hasHeader(name) ? `${reply.getHeader(name)}, ${text}` : text)
      }
      allowOrigin(config, reply)
    })
  }
}

function parseRule(text: string) {
  const [, action, date, name = '', value = ''] = /^(add|set)(Date)?\s+([\w-]+)\s*:\s*([ -~]*)$/i.exec(text) ?? []
  if (action === undefined)
    throw new ConfigError(`response.http.headers.config has "${text}", which is not of the form "add Name: value"`)
  return { name, value, isDate: date !== undefined, isAdded: action.toLowerCase() === 'add' }
}

function allowOrigin(config: RestConfig, reply: FastifyReply): void {
  // WebGuard has already set this header if it allows the origin.
  if (!reply.raw.hasHeader('access-control-allow-origin')) return
  reply.headers({
    'access-control-allow-methods': config['access.control.allow.methods'].join(',') || 'GET,POST,HEAD',
    'access-control-allow-headers': 'Accept,Authorization,Content-Type,Origin,X-Requested-With',
  })
}
