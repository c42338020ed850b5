import type { Configs } from '../api/settings.ts'
import { code, javaEntries, pythonEntries, type Fragment } from './fragment.ts'

/** Declares `url`, and for Java the HTTP client. */
export function locateConnector(name: string): Fragment {
  return {
    javascript: `const url = process.env.KAFKA_CONNECT_URL\n  + '/connectors/${name}'`,
    python: `worker = os.environ["KAFKA_CONNECT_URL"]\nurl = worker + "/connectors/${name}"`,
    java: code`
      var url = System.getenv("KAFKA_CONNECT_URL")
        + "/connectors/${name}";
      var http = HttpClient.newHttpClient();
      var json = new ObjectMapper();`,
    cluster: '--connect 2',
  }
}

export function putConnector(configs: Configs): Fragment {
  const entries = Object.entries(configs).map(([name, value]) => `'${name}': '${value}',`)

  return {
    javascript: code`
      await fetch(url + '/config', {
        method: 'PUT',
        headers: {
          'Content-Type': 'application/json',
        },
        body: JSON.stringify({
          ${entries.join('\n')}
        }),
      })`,
    python: code`
      requests.put(url + "/config", json={
          ${pythonEntries(configs)}
      }).raise_for_status()`,
    java: code`
      var body = json.writeValueAsString(Map.of(
        ${javaEntries(configs)}));
      var put = HttpRequest
        .newBuilder(URI.create(url + "/config"))
        .header("Content-Type",
          "application/json")
        .PUT(BodyPublishers.ofString(body))
        .build();
      http.send(put, BodyHandlers.discarding());`,
  }
}

/** Prints the ID, state and worker of each task every second. */
export function watchTasks(): Fragment {
  return {
    javascript: code`
      while (true) {
        const status = await fetch(url + '/status')
        const { tasks } = await status.json()
        for (const task of tasks ?? []) {
          const { id, state, worker_id } = task
          console.log(id, state, worker_id)
        }
        await setTimeout(1000)
      }`,
    python: code`
      while True:
          response = requests.get(url + "/status")
          status = response.json()
          for task in status.get("tasks", []):
              print(task["id"], task["state"],
                    task["worker_id"])
          time.sleep(1)`,
    java: code`
      var get = HttpRequest.newBuilder(
        URI.create(url + "/status")).build();
      while (true) {
        var status = json.readTree(http.send(
          get, BodyHandlers.ofString()).body());
        for (var task : status.path("tasks")) {
          System.out.printf("%s %s %s%n",
            task.get("id"),
            task.get("state").asText(),
            task.get("worker_id").asText());
        }
        Thread.sleep(1000);
      }`,
    isEndless: true,
  }
}
