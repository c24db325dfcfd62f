import type { SessionInfo } from '@ottla/console/api'
import { go, here, href, param } from '../address.ts'
import { ClusterSwitch } from '../parts/cluster-switch.tsx'
import { Field, Form, type Values } from '../parts/form.tsx'
import { Problem } from '../parts/layout.tsx'
import { connect, post } from '../server.ts'

/**
 * The sign-in form. It is shown in place of whichever view the URL names, so that a link opens its target after
 * sign-in.
 */
export function SignIn({ session }: { session: SessionInfo }) {
  const signIn = async (login: Values) => {
    await post('sign-in', login)
    go(here({ problem: '' }), 'replace')
    await connect()
  }
  return (
    <main class="sign-in">
      <h1 class="brand">Ottla</h1>
      <ClusterSwitch path="/" />
      {session.outage === undefined ? (
        <p class="faint">Sign in as a user of the cluster. The console has only that user's permissions.</p>
      ) : (
        <Problem text={`The console is not connected to this cluster (${session.outage}). It keeps trying.`} />
      )}
      <Problem text={param('problem') || undefined} />
      {session.hasOidc && (
        <a class="button primary" href={href('/oidc/start', { next: here({ problem: '' }) })}>
          Sign in with your identity provider
        </a>
      )}
      {session.hasPasswords && (
        <Form submit="Sign in" onSubmit={signIn}>
          <Field label="User" name="username" autocomplete="username" autofocus required />
          <Field label="Password" name="password" type="password" autocomplete="current-password" required />
        </Form>
      )}
    </main>
  )
}
