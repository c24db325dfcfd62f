import { type ChildProcess, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { adopt, freePort, runProgram, ToolError } from '@ottla/rig'

export const REALM = 'OTTLA.TEST'
const SBIN = '/usr/sbin'
const READY_WITHIN_MS = 60_000

/** The reason why Kerberos tests cannot run on this machine, or undefined. */
export const missingForRealm = [`${SBIN}/krb5kdc`, `${SBIN}/kadmin.local`, '/usr/bin/kinit'].every(existsSync)
  ? undefined
  : 'MIT Kerberos is not installed (krb5-kdc, krb5-admin-server, krb5-user)'

/** A private Kerberos KDC on a loopback port. This process and its children use only this KDC until it stops. */
export class TestRealm {
  readonly folder = mkdtempSync(join(tmpdir(), 'ottla-realm-'))
  readonly #before = new Map<string, string | undefined>()
  #kdc: ChildProcess | undefined

  /** Starts the KDC. `keytabs` maps each keytab name to its principals. */
  static async start(keytabs: Readonly<Record<string, readonly string[]>>): Promise<TestRealm> {
    const realm = new TestRealm()
    try {
      await realm.#start(keytabs)
    } catch (error) {
      await realm.stop()
      throw error
    }
    return realm
  }

  keytab(name: string): string {
    return join(this.folder, `${name}.keytab`)
  }

  /** Returns a `sasl.jaas.config` value that logs in with a keytab. */
  login(principal: string, keytab: string): string {
    const options = `useKeyTab=true storeKey=true keyTab="${this.keytab(keytab)}" principal="${principal}"`
    return `com.sun.security.auth.module.Krb5LoginModule required ${options};`
  }

  /** Generates a new key for the principal and writes it to the keytab. */
  async addKey(principal: string, keytab: string): Promise<void> {
    await must(`${SBIN}/kadmin.local`, ['ktadd', '-k', this.keytab(keytab), principal])
  }

  async stop(): Promise<void> {
    if (this.#kdc?.kill('SIGKILL')) await once(this.#kdc, 'exit')
    for (const [name, value] of this.#before) {
      if (value === undefined) delete process.env[name]
      else process.env[name] = value
    }
    rmSync(this.folder, { recursive: true, force: true })
  }

  async #start(keytabs: Readonly<Record<string, readonly string[]>>): Promise<void> {
    const config = join(this.folder, 'krb5.conf')
    writeFileSync(config, configOf(this.folder, await freePort()))
    const own = {
      KRB5_CONFIG: config,
      KRB5_KDC_PROFILE: config,
      KRB5CCNAME: join(this.folder, 'tickets'),
      KRB5RCACHEDIR: this.folder,
    }
    for (const [name, value] of Object.entries(own)) {
      this.#before.set(name, process.env[name])
      process.env[name] = value
    }
    await must(`${SBIN}/kdb5_util`, ['create', '-s', '-P', 'master key'])
    for (const [keytab, principals] of Object.entries(keytabs)) {
      for (const principal of principals) {
        await must(`${SBIN}/kadmin.local`, ['addprinc', '-randkey', principal])
        await this.addKey(principal, keytab)
      }
    }
    this.#kdc = spawn(`${SBIN}/krb5kdc`, ['-n'], { stdio: 'ignore' })
    adopt(this.#kdc)
    // Keep the first principal's tickets in the credential cache, for clients that cannot use a keytab.
    const [keytab, [principal]] = Object.entries(keytabs)[0]!
    const deadline = performance.now() + READY_WITHIN_MS
    while ((await runProgram('kinit', ['-k', '-t', this.keytab(keytab), principal!])).code !== 0) {
      if (this.#kdc.exitCode !== null || performance.now() > deadline) throw new ToolError('the KDC does not answer')
      await delay(50)
    }
  }
}

async function must(file: string, args: readonly string[]): Promise<void> {
  const { code, stderr } = await runProgram(file, args)
  if (code !== 0) throw new ToolError(`${file} ${args[0]}: ${stderr}`)
}

function configOf(folder: string, port: number): string {
  return `[libdefaults]
default_realm = ${REALM}
dns_lookup_kdc = false
dns_lookup_realm = false
dns_canonicalize_hostname = false
rdns = false
qualify_shortname = ""
udp_preference_limit = 1

[realms]
${REALM} = {
  kdc = 127.0.0.1:${port}
  kdc_listen = ""
  kdc_tcp_listen = 127.0.0.1:${port}
  database_name = ${folder}/principals
  key_stash_file = ${folder}/stash
}

[logging]
kdc = FILE:${folder}/kdc.log
`
}
