import { stemmer } from 'stemmer'

const STOP_WORDS = new Set(
  `a about an and are as at be by can could do does for from get getting how i if in into is it its me my need of on or
  ottla our s should so t that the there this to up use using want way we what when where which why will with work
  works you your`.split(/\s+/),
)

/** Words that readers use for the same thing. A query finds all words of a group, and prefers the one that it has. */
const SYNONYMS = `ssl tls https mtls certificate cert keystore truststore, encrypt tls, delete remove drop purge erase,
  add create, increase raise grow add, decrease reduce lower shrink, change alter update modify edit, scale grow expand,
  config configure setting property option, auth authentication login sasl password credentials, list show view see,
  acl authorization permission rights rbac grant access, retention ttl expire expiry, message record, broker node server,
  produce send publish write, consume read subscribe receive, docker container compose, kubernetes k8s helm,
  console ui gui dashboard, monitor metrics prometheus grafana observability, postgres postgresql pg, mongo mongodb,
  quota throttle limit, reset rewind replay reprocess seek, downgrade rollback, upgrade update, evolution evolve,
  migrate move switch, reassign move, performance speed throughput benchmark latency fast tuning, large big size,
  duplicate idempotence deduplicate, install setup download, rest http, ksql ksqldb sql, oauth oidc oauthbearer sso jwt,
  kerberos gssapi, mirror mirrormaker mm2, stop shutdown, stuck stalled hanging, fail failure crash broken,
  corrupt damage, memory ram heap, sizing hardware capacity, troubleshoot debug problem, recover restore recovery,
  tracing opentelemetry otel, kraft raft quorum, delay schedule, max maximum, test mock testcontainers,
  search find, datacenter region geo`
  .split(',')
  .map((group) => group.trim().split(/\s+/).map(stemmer))

/** Abbreviations and phrases that the manual spells differently. */
const PHRASES: [RegExp, string][] = [
  [/\bdl[qt]s?\b/gi, 'dead letter'],
  [/\bcdc\b/gi, 'change data capture'],
  [/\beos\b/gi, 'exactly once'],
  [/\budfs?\b/gi, 'sql functions'],
  [/\b(get|getting) started\b|\bquick start\b|\bhello world\b/gi, 'quickstart'],
  [/\bback up\b/gi, 'backup'],
  [/\broll back\b/gi, 'rollback'],
  [/\b(set|setting) up\b/gi, ''],
  [/\bcan['’]?t\b/gi, 'cannot'],
  [/\bpoison (pill|message)s?\b/gi, 'cannot be deserialized'],
  [/\bsmts?\b|\bsingle message transform\w*/gi, 'connect transforms'],
  [/\bdata loss\b/gi, 'lost records'],
  [/\b(wo|does|do|is)n['’]?t\b/gi, 'not'],
  [/\bout of memory\b|\boom\b/gi, 'memory'],
]

/** Returns the words of a text in lower case. A name such as `retention.ms` or `startBroker` also yields its parts. */
export function splitWords(text: string): string[] {
  return (text.match(/[\p{L}\p{N}]+(?:[._][\p{L}\p{N}]+)*/gu) ?? [])
    .flatMap((word) => {
      const parts = word.split(/[._]|(?<=[a-z])(?=[A-Z])/)
      return parts.length > 1 ? [parts.join(''), ...parts] : parts
    })
    .map((word) => word.toLowerCase())
    .filter((word) => !STOP_WORDS.has(word))
}

/** Splits a query. Known names stay whole, and Java's `TopicExistsException` is read as `TOPIC_EXISTS`. */
export function splitQuery(query: string, isKnown: (word: string) => boolean): string[] {
  const spelled = PHRASES.reduce((text, [phrase, words]) => text.replace(phrase, words), query)
  return spelled.split(/[^\p{L}\p{N}._]+/u).flatMap((name) => {
    const [whole, ...parts] = splitWords(name.replace(/^(?:.*\.)?(\w+)Exception$/, '$1'))
    return whole !== undefined && (parts.length === 0 || isKnown(whole)) ? [whole] : parts
  })
}

export function findSynonyms(stem: string): string[] {
  return SYNONYMS.filter((group) => group.includes(stem)).flat()
}
