/**
 * The init container of every pod. It fills in the values that Helm cannot know when it renders the chart (the pod's ordinal, its
 * zone, passwords) and writes the app's settings to a volume in memory.
 *
 * Usage: node prepare.mjs TEMPLATE_DIRECTORY SECRETS_DIRECTORY OUTPUT_DIRECTORY
 */
import { spawnSync } from 'node:child_process'
import { pbkdf2Sync, randomBytes } from 'node:crypto'
import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const SCRAM_ITERATIONS = 4096
const API_TIMEOUT_MS = 30_000

const [templateDirectory, secretsDirectory, outputDirectory] = process.argv.slice(2)
const { env } = process

function readSecret(...path) {
  return readFileSync(join(secretsDirectory, ...path), 'utf8')
}

function listUsers() {
  // Kubernetes keeps its own entries, such as "..data", in the volume of a Secret.
  return readdirSync(join(secretsDirectory, 'sasl')).filter((name) => !name.startsWith('..'))
}

function readPassword(user) {
  if (!listUsers().includes(user)) throw new Error(`the Secret of sasl.secretName has no entry for the user "${user}"`)
  const password = readSecret('sasl', user).replace(/\r?\n$/, '')
  if (!/^[^\r\n]+$/.test(password)) throw new Error(`the password of "${user}" must be one line that is not empty`)
  return password
}

function quoteForJaas(value) {
  return `"${value.replace(/["\\]/g, '\\$&')}"`
}

async function fetchRack() {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port, NODE_NAME: node, RACK_LABEL: label } = env
  const url = `https://${host.includes(':') ? `[${host}]` : host}:${port}/api/v1/nodes/${node}`
  const headers = { authorization: `Bearer ${readSecret('api', 'token')}` }
  const response = await fetch(url, { headers, signal: AbortSignal.timeout(API_TIMEOUT_MS) })
  if (!response.ok) throw new Error(`GET ${url} failed with status ${response.status}: ${await response.text()}`)
  const rack = (await response.json()).metadata.labels?.[label]
  if (!rack) throw new Error(`the Kubernetes node ${node} has no label ${label}; add it, or set rack.enabled=false`)
  return rack
}

/** Salts the password here, so that it does not appear in the process list. */
function formatScramCredential(mechanism, user) {
  const [digest, keyBytes] = mechanism === 'SCRAM-SHA-256' ? ['sha256', 32] : ['sha512', 64]
  const salt = randomBytes(24)
  const salted = pbkdf2Sync(readPassword(user), salt, SCRAM_ITERATIONS, keyBytes, digest).toString('base64')
  return `${mechanism}=[name=${user},iterations=${SCRAM_ITERATIONS},salt="${salt.toString('base64')}",saltedpassword="${salted}"]`
}

async function prepare() {
  const ordinal = Number(env.POD_NAME.split('-').at(-1))
  const isController = ordinal < Number(env.CONTROLLER_COUNT ?? 0)
  const rack = env.RACK_LABEL === undefined ? undefined : await fetchRack()
  const placeholders = {
    pod: () => env.POD_NAME,
    podIp: () => env.POD_IP,
    hostIp: () => (env.HOST_IP.includes(':') ? `[${env.HOST_IP}]` : env.HOST_IP),
    ordinal: (offset = 0) => String(ordinal + Number(offset)),
    rack: () => rack,
    password: (user) => quoteForJaas(readPassword(user)),
    plainUsers: () =>
      listUsers()
        .map((user) => `${quoteForJaas(`user_${user}`)}=${quoteForJaas(readPassword(user))}`)
        .join(' '),
  }
  const template = readFileSync(join(templateDirectory, isController ? 'controller.properties' : 'app.properties'))
  const settings = template.toString().replace(/%\{(\w+)(?::([^}]+))?\}/g, (match, name, argument) =>
    // A backslash is an escape character in a properties file.
    Object.hasOwn(placeholders, name) ? placeholders[name](argument).replaceAll('\\', '\\\\') : match,
  )
  const settingsFile = join(outputDirectory, 'app.properties')
  writeFileSync(settingsFile, settings, { mode: 0o600 })
  if (env.COMBINE_KEYSTORE !== undefined) {
    const keystore = `${readSecret('tls', 'tls.key')}\n${readSecret('tls', 'tls.crt')}`
    writeFileSync(join(outputDirectory, 'keystore.pem'), keystore, { mode: 0o600 })
  }
  if (env.CLUSTER_ID === undefined) return
  const scramUsers = isController && env.SCRAM_MECHANISM !== undefined ? listUsers() : []
  const scramFlags = scramUsers.flatMap((user) => ['--add-scram', formatScramCredential(env.SCRAM_MECHANISM, user)])
  const format = ['storage', 'format', '--ignore-formatted', '-c', settingsFile, `--cluster-id=${env.CLUSTER_ID}`]
  const { status, error } = spawnSync('ottla', [...format, ...scramFlags], { stdio: 'inherit' })
  if (status !== 0) throw new Error('the data volume could not be formatted', { cause: error })
}

try {
  await prepare()
} catch (error) {
  console.error(`prepare: ${error.message}${error.cause ? ` (${error.cause.message})` : ''}`)
  process.exitCode = 1
}
