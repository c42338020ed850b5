import type { JSX } from 'preact'
import type { PluginRow, PluginSetting } from '../../../model/admin.ts'
import { useNameFilter } from '../../components/name-filter.tsx'
import { Problem } from '../../components/problem.tsx'
import { Table } from '../../components/table.tsx'
import { request, useAction, usePolling, withQuery } from '../../state/requests.ts'

/** `onPick` gets properties with the plugin's required settings. */
export function PluginPicker({ onPick }: { readonly onPick: (text: string) => void }): JSX.Element {
  const { value, error } = usePolling<readonly PluginRow[]>('api/connector-plugins', null)
  const filter = useNameFilter('plugins')
  const run = useAction()

  const pick = async (plugin: PluginRow): Promise<void> => {
    const path = withQuery('api/connector-plugin', { className: plugin.class })
    onPick(templateOf(plugin, await request({ method: 'GET', path })))
  }

  return (
    <>
      <h3>Or start from a plugin</h3>
      {filter.input}
      <Problem error={error} />
      <div class="plugins">
        {value
          ?.filter((plugin) => filter.matches(`${plugin.class} ${plugin.type}`))
          .sort((a, b) => simpleName(a.class).localeCompare(simpleName(b.class)))
          .map((plugin) => (
            <button key={plugin.class} type="button" onClick={() => void run(() => pick(plugin))}>
              {simpleName(plugin.class)}
              <small class="muted">
                {plugin.type} · {plugin.class.split('.').slice(0, -1).join('.')}
              </small>
            </button>
          ))}
      </div>
    </>
  )
}

function simpleName(className: string): string {
  return className.slice(className.lastIndexOf('.') + 1)
}

function templateOf(plugin: PluginRow, settings: readonly PluginSetting[]): string {
  const names = new Set(settings.flatMap(({ name, isRequired }) => (isRequired ? [name] : [])))
  if (plugin.type === 'sink') names.add('topics')
  for (const name of ['name', 'connector.class']) names.delete(name)

  return [`connector.class=${plugin.class}`, ...[...names].map((name) => `${name}=`), ''].join('\n')
}

/** The worker's documentation of a plugin. Shows nothing if the worker does not have the class. */
export function PluginSettings({ className }: { readonly className: string }): JSX.Element | null {
  const path = withQuery('api/connector-plugin', { className })
  const { value } = usePolling<readonly PluginSetting[]>(path, null)
  const filter = useNameFilter('settings')
  if (value === null) return null

  return (
    <section>
      <div class="heading">
        <h3>Settings of {simpleName(className)}</h3>
        {filter.input}
      </div>
      <Table
        noun="settings"
        rows={value.filter(({ name }) => filter.matches(name))}
        empty="No setting matches."
        columns={[
          { title: 'Setting', cell: ({ name }) => <code>{name}</code> },
          {
            title: 'Default',
            kind: 'text',
            cell: ({ isRequired, defaultValue }) =>
              isRequired ? 'required' : <code>{defaultValue}</code>,
          },
          { title: 'Description', kind: 'text', cell: ({ documentation }) => documentation },
        ]}
      />
    </section>
  )
}
