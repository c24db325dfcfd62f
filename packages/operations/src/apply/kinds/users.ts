import { type NewScramCredential, succeeded } from '@ottla/client'
import { type Adapter, deletionOf, inTurn, type Step } from '../adapter.ts'

type Mechanism = NewScramCredential['mechanism']

interface Work {
  readonly set: readonly NewScramCredential[]
  readonly removed: readonly Mechanism[]
}

/** Brokers never return a password, so users are compared by existence and mechanism. */
export const users: Adapter<ReadonlyMap<string, readonly Mechanism[]>, Work> = {
  kind: 'user',
  section: 'users',
  service: 'client',

  async read({ client }) {
    const described = succeeded(await client.admin.scramUsers.describe())
    const known = (mechanism: Mechanism | 'unknown') => (mechanism === 'unknown' ? [] : [mechanism])
    return new Map(
      described.map(({ user, credentials }) => [user, credentials.flatMap((one) => known(one.mechanism)).sort()]),
    )
  },

  plan(declaration, state, { rotate, dev }, findings) {
    return [...declaration.users].flatMap(([user, { at, mechanisms, variable, password }]): Step<Work>[] => {
      const current = state.get(user) ?? []
      const added = mechanisms.filter((one) => rotate || !current.includes(one))
      const removed = current.filter((one) => !mechanisms.includes(one))
      if (added.length + removed.length === 0) return []
      if (added.length > 0 && password === undefined) {
        if (dev) findings.warn(at, `user ${user} is skipped, because the variable ${variable} is not set`)
        else findings.problem(at, `user ${user} needs a password; set the variable ${variable}`)
        return []
      }
      const differences = [
        ...added.map((field) => ({ field, to: `\${${variable}}` })),
        ...removed.map((field) => ({ field, from: 'a password' })),
      ]
      const set = added.map((mechanism) => ({ user, mechanism, password: password! }))
      return [{ action: state.has(user) ? 'update' : 'create', name: user, at, differences, work: { set, removed } }]
    })
  },

  undeclared(declaration, state) {
    return [...state]
      .filter(([user]) => !declaration.users.has(user))
      .map(([user, removed]) => ({ step: deletionOf(user, { set: [], removed }), names: [user] }))
  },

  apply({ client: { admin } }, steps, report) {
    const send = async ({ name: user, work: { set, removed } }: Step<Work>) => {
      if (set.length > 0) succeeded(await admin.scramUsers.set(set))
      if (removed.length > 0)
        succeeded(await admin.scramUsers.delete(removed.map((mechanism) => ({ user, mechanism }))))
    }
    return inTurn(steps, send, report)
  },

  describe(state, _findings, nameVariable) {
    const entries = [...state]
      .sort()
      .map(([user, mechanisms]) => [user, { password: `\${${nameVariable(user, 'password')}}`, mechanisms }])
    return { users: Object.fromEntries(entries) }
  },
}
