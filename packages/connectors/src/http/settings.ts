import { ConfigError, type Original, originalSetting, type SettingProblems, type SettingsOf } from '@ottla/connect'
import { JavaPattern } from '@ottla/connect/formats'
import { z } from 'zod'
import {
  choice,
  duration,
  flag,
  integer,
  list,
  only,
  parsable,
  problemOf,
  rejectedPrefixes,
  required,
  secret,
  text,
} from '../settings/setting.ts'
import { otherTlsSettings, tlsSettings } from '../settings/tls.ts'
import { httpUrl } from '../settings/url.ts'

const separator = (doc: string) => z.string().min(1).default('|').describe(doc)

const apiSettings = {
  'auth.type': choice(['NONE', 'BASIC', 'BEARER', 'OAUTH2'], 'How requests are authenticated.'),
  'connection.user': text('', 'The user for BASIC.'),
  'connection.password': secret('The password for BASIC.'),
  'bearer.token': secret('The token for BEARER.'),
  'oauth2.token.url': parsable('', httpUrl, 'The token endpoint for OAUTH2, which uses the client credentials grant.'),
  'oauth2.client.id': text('', 'The client ID for OAUTH2.'),
  'oauth2.client.secret': secret('The secret of the client.'),
  'oauth2.client.scope': text('any', 'The scope of the token.'),
  'oauth2.client.auth.mode': choice(['header', 'url'], 'Whether the secret goes into a header, or into the form.'),
  'oauth2.token.property': text('access_token', 'The field of the response that holds the token.'),
  'max.retries': integer(
    10,
    0,
    'The number of times to retry a request. Unless it is set, a task waits for the end of an outage.',
  ),
  'retry.backoff.ms': duration(3000, 0, 'The wait before a retry, unless Retry-After asks for more.'),
  'retry.on.status.codes': parsable('400-', statusRanges, 'The statuses to retry, such as 408,429,500-.'),
  'http.connect.timeout.ms': duration(30_000, 1, 'The longest wait for a connection.'),
  'http.request.timeout.ms': duration(30_000, 1, 'The longest wait for a whole response.'),
  ...tlsSettings('https.'),
}

const reportTopic = <Kind extends 'result' | 'error'>(kind: Kind, suffix: string) => ({
  [`reporter.${kind}.topic.name`]: text(
    `\${connector}-${suffix}`,
    `The topic for ${kind} reports. Empty disables them.`,
  ),
  [`reporter.${kind}.topic.replication.factor`]: integer(
    3,
    -1,
    'The replication factor of the report topic, if it has to be created.',
  ),
  [`reporter.${kind}.topic.partitions`]: integer(
    1,
    -1,
    'The partition count of the report topic, if it has to be created.',
  ),
  [`reporter.${kind}.topic.key.format`]: choice(['json', 'string'], 'The format of the report keys.'),
  [`reporter.${kind}.topic.value.format`]: choice(['json', 'string'], 'The format of the report values.'),
})

export const httpSinkSettings = {
  ...apiSettings,
  'http.api.url': required('The URL. It may hold the placeholders topic, key, and fields of the value.'),
  'request.method': choice(['POST', 'PUT', 'PATCH'], 'The method.'),
  headers: secret('The headers, such as Content-Type:application/json|Accept:application/json.'),
  'header.separator': separator('The separator between headers.'),
  'request.body.format': choice(['string', 'json'], 'How a value is written.'),
  'batch.max.size': integer(1, 1, 'The maximum number of records in one request.'),
  'batch.json.as.array': flag(true, 'Whether even a single JSON value is sent in an array.'),
  'batch.prefix': text('', 'The string that precedes a batch of string values.'),
  'batch.suffix': text('', 'The string that follows a batch of string values.'),
  'batch.separator': text(',', 'The separator between the string values of a batch.'),
  'batch.key.pattern': text('', 'Records share a request only if this template produces the same string for them.'),
  'regex.patterns': text('', 'Regular expressions to replace in each value.'),
  'regex.replacements': text(
    '',
    'The replacements for regex.patterns. They may contain the placeholders topic and key.',
  ),
  'regex.separator': z
    .string()
    .min(1)
    .default('~')
    .describe('The separator within regex.patterns and regex.replacements.'),
  'behavior.on.null.values': choice(['ignore', 'delete', 'log', 'fail'], 'What happens to a tombstone.'),
  'behavior.on.error': choice(
    ['fail', 'log', 'ignore'],
    'What happens to a record that the API rejects. An outage skips nothing.',
  ),
  'report.errors.as': only('error_string'),
  'reporter.bootstrap.servers': text('', 'The brokers to which reports are written. Empty disables the reports.'),
  ...(reportTopic('result', 'success') as Record<never, never>),
  ...(reportTopic('error', 'error') as Record<never, never>),
}

const pointer = (doc: string) =>
  z
    .string()
    .regex(/^(\/.*)?$/, 'a JSON pointer begins with a slash')
    .default('')
    .describe(doc)

export const httpSourceSettings = {
  ...apiSettings,
  url: required('The URL. It may hold the placeholders offset and entityName.'),
  'topic.name.pattern': required('The topic. It may hold the placeholder entityName.'),
  'entity.names': list([], 'The values of entityName. They are divided among the tasks.'),
  'http.request.method': choice(['GET', 'POST'], 'The method.'),
  'http.request.headers': secret('The headers, such as Accept:application/json|X-Key:abc.'),
  'http.request.headers.separator': separator('The separator between headers.'),
  'http.request.parameters': text('', 'The query, as name=value pairs with placeholders.'),
  'http.request.parameters.separator': z.string().min(1).default('&').describe('The separator between parameters.'),
  'http.request.body': text('', 'The body of a POST, with placeholders.'),
  'http.offset.mode': choice(
    ['SIMPLE_INCREMENTING', 'CHAINING', 'CURSOR_PAGINATION'],
    'Where the next offset comes from.',
  ),
  'http.initial.offset': text('', 'The offset of the first request.'),
  'http.response.data.json.pointer': pointer(
    'A JSON Pointer to the records in a response. Empty means the whole response.',
  ),
  'http.offset.json.pointer': pointer('A JSON Pointer to the offset in a record, for CHAINING.'),
  'http.next.page.json.pointer': pointer('A JSON Pointer to the next cursor in a response, for CURSOR_PAGINATION.'),
  'request.interval.ms': duration(
    15_000,
    1,
    'The delay between two requests. After a page with records, the next page of a cursor is requested without delay.',
  ),
}

const { fixed, noEffect, supported, unsupported } = originalSetting

const otherApiSettings: Original['settings'] = {
  'ssl.enabled': noEffect('The scheme of the URL decides.'),
  ...otherTlsSettings('https.'),
  'https.host.verifier.enabled': fixed('true', 'Set https.ssl.endpoint.identification.algorithm to an empty value.'),
  'retry.backoff.policy': fixed('CONSTANT_VALUE'),
  'oauth2.jwt.enabled': fixed('false'),
  'oauth2.jwt.keystore.type': noEffect('It applies only to oauth2.jwt.enabled=true, which is rejected.'),
  'oauth2.client.header.separator': noEffect('It applies only to oauth2.client.headers, which is rejected.'),
  'http.proxy.host': unsupported('The connector connects to the API directly.'),
  'http.proxy.port': fixed('0'),
  ...rejectedPrefixes(
    'http.',
    'https.',
    'auth.',
    'oauth2.',
    'connection.',
    'request.',
    'retry.',
    'batch.',
    'behavior.',
  ),
}

export const httpSinkOriginal: Original = {
  failsTask: /^((https?|auth|oauth2|connection|request|retry|batch|behavior|sensitive)\.|report)/,
  name: "Confluent's HTTP sink",
  settings: {
    'reporter.producer.*': supported('A setting for the producer of the reports.'),
    'reporter.admin.*': supported('A setting for the client that creates the report topics.'),
    'report.only.status.code.to.success.topic': fixed('false'),
    'sensitive.headers': unsupported('Put them in headers, whose value is hidden.'),
    ...otherApiSettings,
    ...rejectedPrefixes('report', 'sensitive.', 'regex.'),
  },
}

export const httpSourceOriginal: Original = {
  failsTask: /^(https?|auth|oauth2|connection|request|retry|batch|behavior)\./,
  name: "Confluent's HTTP source",
  settings: { 'output.data.format': unsupported('Set value.converter.'), ...otherApiSettings },
}

export type ApiSettings = SettingsOf<typeof apiSettings>
export type HttpSinkSettings = SettingsOf<typeof httpSinkSettings>
export type HttpSourceSettings = SettingsOf<typeof httpSourceSettings>

export function statusRanges(ranges: string): [from: number, to: number][] {
  return (ranges === '' ? [] : ranges.split(',')).map((range) => {
    const [, from, dash, to] = /^\s*(\d{3})(?:(-)(\d{3})?)?\s*$/.exec(range) ?? []
    if (from === undefined) throw new ConfigError(`${range} is not a status or a range of them`)
    return [Number(from), Number(to ?? (dash ? 999 : from))]
  })
}

export function parseHeaders(headers: string | undefined, separator: string): Record<string, string> {
  const lines = (headers ?? '').split(separator).filter((line) => line.trim() !== '')
  return Object.fromEntries(
    lines.map((line, index) => {
      const [, name, value] = /^\s*([\w!#$%&'*+.^`|~-]+)\s*:([\t\x20-\x7e\x80-\xff]*)$/.exec(line) ?? []
      if (name === undefined) throw new ConfigError(`header ${index + 1} is not of the form Name:value`)
      return [name.toLowerCase(), value!.trim()]
    }),
  )
}

export function replacementsOf(settings: HttpSinkSettings): [pattern: JavaPattern, replacement: string][] {
  if (settings['regex.patterns'] === '') return []
  const patterns = settings['regex.patterns'].split(settings['regex.separator'])
  const replacements = settings['regex.replacements'].split(settings['regex.separator'])
  if (patterns.length !== replacements.length) throw new ConfigError('each pattern needs one of regex.replacements')
  return patterns.map((pattern, index) => [new JavaPattern(pattern), replacements[index]!])
}

/** Replaces each `${name}` placeholder in a template. */
export function fillTemplate(template: string, valueFor: (name: string) => string): string {
  return template.replace(/\$\{([^}]+)\}/g, (_whole, name: string) => valueFor(name))
}

function problemsOf(checks: Readonly<Record<string, () => unknown>>): SettingProblems {
  return Object.fromEntries(
    Object.entries(checks).map(([name, check]) => [name, problemOf(check)?.replace(/^/, `${name} is not valid: `)]),
  )
}

function missing<Settings extends ApiSettings>(
  settings: Settings,
  reason: string,
  names: readonly (keyof Settings & string)[],
) {
  return Object.fromEntries(
    names.filter((name) => !settings[name]).map((name) => [name, `${name} has to be set for ${reason}`]),
  )
}

function authProblems(settings: ApiSettings): SettingProblems {
  const needed = {
    NONE: [],
    BASIC: ['connection.user'],
    BEARER: ['bearer.token'],
    OAUTH2: ['oauth2.token.url', 'oauth2.client.id', 'oauth2.client.secret'],
  } as const
  return missing(settings, `auth.type=${settings['auth.type']}`, needed[settings['auth.type']])
}

export function httpSinkProblems(settings: HttpSinkSettings): SettingProblems {
  const isSingle = settings['request.body.format'] === 'json' && !settings['batch.json.as.array']
  return {
    ...authProblems(settings),
    ...problemsOf({
      'http.api.url': () => httpUrl(fillTemplate(settings['http.api.url'], () => 'x')),
      headers: () => parseHeaders(settings.headers, settings['header.separator']),
      'regex.patterns': () => replacementsOf(settings),
    }),
    ...(isSingle &&
      settings['batch.max.size'] > 1 && { 'batch.json.as.array': 'batch.json.as.array=false needs batch.max.size=1' }),
  }
}

export function httpSourceProblems(settings: HttpSourceSettings): SettingProblems {
  const mode = settings['http.offset.mode']
  const known = settings['entity.names'].length > 0 ? ['offset', 'entityName'] : ['offset']
  const filled = (template: string) =>
    fillTemplate(template, (name) => {
      if (known.includes(name)) return 'x'
      throw new ConfigError(name === 'entityName' ? 'entityName needs entity.names' : `${name} is not a placeholder`)
    })
  const needed = {
    SIMPLE_INCREMENTING: [],
    CHAINING: ['http.offset.json.pointer'],
    CURSOR_PAGINATION: ['http.next.page.json.pointer'],
  } as const
  return {
    ...authProblems(settings),
    ...missing(settings, mode, needed[mode]),
    ...problemsOf({
      url: () => httpUrl(filled(settings.url)),
      'topic.name.pattern': () => filled(settings['topic.name.pattern']),
      'http.request.parameters': () => filled(settings['http.request.parameters']),
      'http.request.body': () => filled(settings['http.request.body']),
      'http.request.headers': () =>
        parseHeaders(settings['http.request.headers'], settings['http.request.headers.separator']),
    }),
    ...(mode === 'SIMPLE_INCREMENTING' &&
      !/^(-?\d+)?$/.test(settings['http.initial.offset']) && {
        'http.initial.offset': `http.initial.offset has to be an integer for ${mode}`,
      }),
  }
}
