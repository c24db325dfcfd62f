import { basePath } from '../address.ts'
import { state } from '../state.ts'

/** Opens the view `path` in another cluster. The page is loaded again, because each cluster has its own session. */
export function ClusterSwitch({ path }: { path: string }) {
  const clusters = state.session?.clusters ?? []
  if (clusters.length <= 1) return clusters[0] ? <b class="cluster">{clusters[0].name}</b> : null
  return (
    <select
      class="cluster"
      aria-label="Cluster"
      value={`${basePath}/`}
      onChange={({ currentTarget }) => {
        const chosen = currentTarget.value
        // The browser may restore this page from its history, and the menu must then name this page's cluster.
        currentTarget.value = `${basePath}/`
        location.assign(chosen + path.slice(1))
      }}
    >
      {clusters.map((cluster) => (
        <option key={cluster.name} value={`${cluster.basePath}/`}>
          {cluster.name}
        </option>
      ))}
    </select>
  )
}
