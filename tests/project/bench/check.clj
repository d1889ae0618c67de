; Checks a history with Knossos or Elle, as Maelstrom's workloads call them. Prints the processor
; time of reading and checking as JSON. Starting Java and loading the checker do not count.
;
;   java -cp MAELSTROM_CLASSPATH clojure.main check.clj knossos|elle FILE
(require '[clojure.edn :as edn] '[clojure.java.io :as io] '[jepsen.history :as history])

(defn cpu-seconds []
  (-> (java.lang.ProcessHandle/current) .info .totalCpuDuration .get .toMillis (/ 1000.0)))

(defn load-checker [name]
  (case name
    "knossos" (partial (requiring-resolve 'knossos.competition/analysis)
                       ((requiring-resolve 'knossos.model/cas-register)))
    "elle" (partial (requiring-resolve 'elle.list-append/check)
                    {:consistency-models [:strict-serializable]})))

(let [[name path] *command-line-args*
      check (load-checker name)
      start (cpu-seconds)
      events (with-open [reader (io/reader path)]
               (mapv edn/read-string (line-seq reader)))
      result (check (history/history events))]
  (println (str "{\"seconds\": " (- (cpu-seconds) start) "}"))
  (System/exit (if (true? (:valid? result)) 0 1)))
