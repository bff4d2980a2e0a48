// Chooses the `.proto` files by which a topic's records are decoded. The browser keeps the choice for each topic.

import type { ProtoChoice, ProtoFile, ProtoMessage } from '@actorlog/console'
import type { VNode } from 'preact'
import { useState } from 'preact/hooks'
import { protoFlags } from '../../src/produce-command.ts'
import { ActionDialog } from '../actions.tsx'
import { ApiError, request } from '../api.ts'
import { useCommand } from '../cluster.ts'
import { Field, Loaded } from '../parts.tsx'
import { useLoaded } from '../polling.ts'

const NONE = 'not Protobuf'

export function storedProto(topic: string): ProtoChoice | undefined {
  const text = localStorage.getItem(`proto ${topic}`)
  return text === null ? undefined : JSON.parse(text)
}

export function ChooseProto(props: {
  topic: string
  onChosen: () => void
  onClose: () => void
}): VNode {
  const { topic } = props
  const [stored] = useState(() => storedProto(topic))
  const [files, setFiles] = useState<readonly ProtoFile[]>(stored?.files ?? [])
  const [names, setNames] = useState({
    key: stored?.key?.message ?? NONE,
    value: stored && (stored.value?.message ?? NONE),
  })
  const messages = useLoaded<ProtoMessage[]>(
    JSON.stringify(files),
    () => request('POST', '/v1/console/proto-messages', { files }),
    Infinity,
  )
  const all = messages.data ?? []
  const chosen = {
    files,
    key: all.find(({ message }) => message === names.key),
    value: names.value === undefined ? all[0] : all.find(({ message }) => message === names.value),
  }
  // Files are added, since a browser chooses from one folder at a time.
  const add = async (list: FileList | null): Promise<void> => {
    const added = await Promise.all(
      [...(list ?? [])].map(async (file) => ({ name: file.name, text: await textOf(file) })),
    )
    setFiles((old) => [
      ...old.filter(({ name }) => !added.some((it) => it.name === name)),
      ...added,
    ])
  }
  const run = async (): Promise<string> => {
    if (messages.data === undefined)
      throw new ApiError(400, 'The files have not been read, so nothing was changed.')
    if (chosen.key ?? chosen.value) localStorage.setItem(`proto ${topic}`, JSON.stringify(chosen))
    else localStorage.removeItem(`proto ${topic}`)
    props.onChosen()
    return `This browser now reads ${topic} ${(chosen.key ?? chosen.value) ? 'with these' : 'without'} .proto files.`
  }
  return (
    <ActionDialog
      title="Decode plain Protobuf"
      label="Apply"
      onClose={props.onClose}
      command={useCommand()('consume', [topic], protoFlags(chosen))}
      run={run}
    >
      <label class="field">
        A .proto file, and those that it imports
        <input
          type="file"
          accept=".proto"
          multiple
          onChange={(event) => add(event.currentTarget.files)}
        />
      </label>
      {files.length > 0 && (
        <div class="row">
          <span class="mono text">{files.map(({ name }) => name).join(', ')}</span>
          <button type="button" class="quiet" onClick={() => setFiles([])}>
            Remove all
          </button>
        </div>
      )}
      <Loaded of={messages}>
        {() =>
          all.length > 0 && (
            <div class="row">
              {(['key', 'value'] as const).map((part) => (
                <Field
                  key={part}
                  label={`Message of the ${part}s`}
                  choices={[NONE, ...all.map(({ message }) => message)]}
                  value={chosen[part]?.message ?? NONE}
                  onValue={(name) => setNames({ ...names, [part]: name })}
                />
              ))}
            </div>
          )
        }
      </Loaded>
    </ActionDialog>
  )
}

/** PowerShell writes UTF-16. */
async function textOf(file: File): Promise<string> {
  const bytes = new Uint8Array(await file.arrayBuffer())
  const encoding = bytes[0] === 0xff ? 'utf-16le' : bytes[0] === 0xfe ? 'utf-16be' : 'utf-8'
  return new TextDecoder(encoding).decode(bytes)
}
