# A soak of a million seeds as a Kubernetes Indexed Job. Each pod takes its part by itself:
#   kubectl apply -f docs/internals/soak/kubernetes.yaml
# The image holds this repository in /work with `cargo build -p xtask` done; the claim keeps what
# the pods write.
apiVersion: batch/v1
kind: Job
metadata:
  name: raft-soak
spec:
  completionMode: Indexed
  completions: 100
  parallelism: 20
  # A soak that found something fails again in the same way: it is a function of its seeds. The
  # others go on, and write their parts.
  backoffLimitPerIndex: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: soak
          image: registry.example/raft-playground:latest
          workingDir: /work
          command: ["sh", "-c"]
          args:
            - |
              first=$((JOB_COMPLETION_INDEX * 10000))
              exec target/debug/xtask soak --seeds "$first..$((first + 10000))" \
                --out "/out/soak-$JOB_COMPLETION_INDEX.json"
          resources:
            requests: { cpu: "4", memory: 4Gi }
            limits: { cpu: "4", memory: 4Gi }
          volumeMounts:
            - name: out
              mountPath: /out
      volumes:
        - name: out
          persistentVolumeClaim:
            claimName: raft-soak
